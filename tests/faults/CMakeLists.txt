# Checks the service's guarantees while its parts fail; see README.md.

# One entry for the Go tests whose names begin with each word.
foreach(name Linearizability Cuts Failover)
  string(TOLOWER ${name} entry)
  writ_add_test(${entry} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/faults_test.py $<TARGET_FILE:writ> ${name} LABELS faults full
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/clients)
  # For the long form; each wait in the tests has a limit of its own.
  set_tests_properties(${entry} PROPERTIES TIMEOUT 7200)
endforeach()
