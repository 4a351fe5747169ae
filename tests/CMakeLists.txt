find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS unit_test_framework)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Code that only tests run is compiled for a fast build; the tested code is compiled as it is released.
add_compile_options($<$<CONFIG:Release>:-O0>)
# Each test program is one translation unit.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

# In seconds; sanitizers make the tests several times slower.
set(test_timeout 1800)
if(WRIT_SANITIZE)
  set(test_timeout 2400)
endif()

# writ_add_test(NAME COMMAND ...): one ctest entry, and the target needs_NAME, which builds every $<TARGET_FILE:...> of the
# command. Exit code 77 means skipped. The label `full` keeps a test out of the quick tier.
function(writ_add_test name)
  cmake_parse_arguments(ARG "" "" "COMMAND;ENVIRONMENT;LABELS" ${ARGN})
  add_test(NAME ${name} COMMAND ${ARG_COMMAND})
  list(APPEND ARG_ENVIRONMENT PYTHONDONTWRITEBYTECODE=1
    LSAN_OPTIONS=print_suppressions=0:suppressions=${PROJECT_SOURCE_DIR}/tests/support/leaks_of_libraries)
  set_tests_properties(${name} PROPERTIES
    TIMEOUT ${test_timeout} SKIP_RETURN_CODE 77 LABELS "${ARG_LABELS}" ENVIRONMENT "${ARG_ENVIRONMENT}")
  add_custom_target(needs_${name})
  string(REGEX MATCHALL "TARGET_FILE:[^>]+" programs "${ARG_COMMAND}")
  list(TRANSFORM programs REPLACE "TARGET_FILE:" "")
  if(programs)
    add_dependencies(needs_${name} ${programs})
  endif()
endfunction()

# writ_test(NAME SOURCES a.cc b.cc LIBRARIES writ_schema): one Boost.Test program and one ctest entry.
# RUN_BY names a command that runs the program.
function(writ_test name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LIBRARIES;ENVIRONMENT;LABELS;RUN_BY" ${ARGN})
  add_executable(${name} ${ARG_SOURCES} $<TARGET_OBJECTS:test_main>)
  target_precompile_headers(${name} REUSE_FROM test_main)
  target_compile_definitions(${name} PRIVATE BOOST_TEST_DYN_LINK WRIT_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  # With libpqxx 7, the precompiled header refers to the library.
  target_link_libraries(${name} PRIVATE ${ARG_LIBRARIES} Boost::unit_test_framework ${PQXX_LINK_LIBRARIES})
  writ_add_test(${name} COMMAND ${ARG_RUN_BY} $<TARGET_FILE:${name}> --log_level=test_suite --catch_system_errors=no
    ENVIRONMENT ${ARG_ENVIRONMENT} LABELS ${ARG_LABELS})
endfunction()

file(GLOB folders CONFIGURE_DEPENDS */CMakeLists.txt)
list(TRANSFORM folders REPLACE "/CMakeLists.txt$" "")
list(PREPEND folders ${CMAKE_CURRENT_SOURCE_DIR}/support)
list(REMOVE_DUPLICATES folders)
foreach(folder ${folders})
  add_subdirectory(${folder})
endforeach()
