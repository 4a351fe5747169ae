# Rules for `cmake --install` and for the Debian package. Both need only the target `writ`.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

install(TARGETS writ)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION share/doc/writ RENAME copyright)
install(FILES ${PROJECT_SOURCE_DIR}/README.md ${PROJECT_SOURCE_DIR}/CHANGELOG.md DESTINATION share/doc/writ)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION share/doc/writ)
install(CODE "
  set(writ [[$<TARGET_FILE:writ>]])
  set(python [[${Python3_EXECUTABLE}]])")
install(SCRIPT install_generated.cmake)

set(CPACK_GENERATOR DEB)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_CONTACT "Writ maintainers")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "event-sourced settings service and resource store")
set(CPACK_PACKAGE_DESCRIPTION "Writ stores typed settings and kubectl-compatible resources in an append-only
log in PostgreSQL. This package has the server, the CLI and the web console.")
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/permissions.cmake)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "ca-certificates, passwd, postgresql (>= 15), tzdata")
file(GLOB CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA debian/*)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
