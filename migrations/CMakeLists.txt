# Builds the SQL into the program: one generated source with every file as a string.
file(GLOB WRIT_MIGRATIONS CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} "[0-9][0-9][0-9][0-9]_*.sql")
list(SORT WRIT_MIGRATIONS)
set(entries "")
foreach(file IN LISTS WRIT_MIGRATIONS)
  file(READ ${file} sql)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  string(APPEND entries "    {\"${file}\", R\"~sql~(${sql})~sql~\"},\n")
endforeach()
file(READ roles.sql roles)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS roles.sql)
file(CONFIGURE OUTPUT migrations.cc CONTENT [[
#include "migrations/migrations.h"

namespace writ {

const std::vector<Migration>& migrations() {
  static const std::vector<Migration> all = {
@entries@  };
  return all;
}

const char* const kRolesSql = R"~sql~(@roles@)~sql~";

}  // namespace writ
]] @ONLY)
add_library(writ_migrations STATIC ${CMAKE_CURRENT_BINARY_DIR}/migrations.cc)
target_include_directories(writ_migrations PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
