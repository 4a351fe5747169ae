# The Flyte mirror against a second PostgreSQL, and the Helm chart against a kube-apiserver.
writ_add_test(flyte_mirror
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/flyte_test.py $<TARGET_FILE:writ> LABELS full)
writ_add_test(flyte_chart
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/chart_test.py $<TARGET_FILE:writ> LABELS full)
