# Sizes that clients control, the memory budget, and what a definition means at its edges.
writ_test(limit_tests
  SOURCES cache_memory_test.cc definition_test.cc grpc_error_test.cc index_order_test.cc instances_test.cc items.cc
    memory_test.cc tls_rotation_test.cc write_cost_test.cc
  LIBRARIES acceptance_support reference_service writ_service
  LABELS acceptance full)

writ_test(batch_size_tests
  SOURCES batch_size_test.cc
    ${PROJECT_SOURCE_DIR}/tests/projections/settings/log.cc
    ${PROJECT_SOURCE_DIR}/tests/service/resources/resource_process.cc
  LIBRARIES acceptance_support writ_service
  LABELS acceptance full)
