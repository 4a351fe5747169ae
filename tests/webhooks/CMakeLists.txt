writ_add_test(webhooks
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/webhooks_test.py $<TARGET_FILE:writ> LABELS full)
