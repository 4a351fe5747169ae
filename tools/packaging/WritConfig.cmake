# Defines Writ::client and Writ::server.
include(${CMAKE_CURRENT_LIST_DIR}/dependencies.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/WritTargets.cmake)
