# Locks, exceptions, change sets and approvals, end to end.
foreach(name approvals locks model sync)
  writ_add_test(guard_${name}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:writ>
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients LABELS full)
endforeach()
