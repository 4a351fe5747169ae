file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
writ_library(writ_events ${sources})
target_link_libraries(writ_events PUBLIC
  writ_schema writ_migrations PkgConfig::PQXX PostgreSQL::PostgreSQL OpenSSL::Crypto Threads::Threads)
target_precompile_headers(writ_events PRIVATE <pqxx/pqxx> <string> <vector> <functional> <memory>)

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 14)
  # A false positive inside libpqxx 7's parameter list.
  target_compile_options(writ_events PRIVATE -Wno-maybe-uninitialized)
endif()
