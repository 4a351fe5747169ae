# The examples of docs/guides/cpp.md, built against an installed tree.
set(link_flags "")
if(WRIT_SANITIZE)
  set(link_flags -fsanitize=${WRIT_SANITIZE})
endif()
writ_add_test(sdk
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/sdk_test.py $<TARGET_FILE:writ>
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients CXX=${CMAKE_CXX_COMPILER} LDFLAGS=${link_flags}
  LABELS full)

# Only for their compile commands, which clang-tidy needs.
file(GLOB examples ${PROJECT_SOURCE_DIR}/docs/examples/cpp/*.cc)
add_library(sdk_examples OBJECT EXCLUDE_FROM_ALL ${examples})
set_target_properties(sdk_examples PROPERTIES UNITY_BUILD OFF)
target_link_libraries(sdk_examples PRIVATE writ_program)
