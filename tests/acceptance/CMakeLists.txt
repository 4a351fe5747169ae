# The program as its users see it: real processes, a real PostgreSQL, HTTP over sockets.
add_library(acceptance_support STATIC
  api_client.cc
  binary_messages.cc
  child.cc
  json.cc
  local_postgres.cc
  log_checks.cc
  private_data.cc
  random_settings.cc
  recipe.cc
  resources.cc
  settings_model.cc
  tokens.cc
  watching.cc
  writ_process.cc
)
target_compile_definitions(acceptance_support PRIVATE
  WRIT_PROGRAM="$<TARGET_FILE:writ>" WRIT_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(acceptance_support
  PUBLIC test_support writ_schema Threads::Threads
  PRIVATE PkgConfig::HTTPLIB)
add_dependencies(acceptance_support writ)
if(WRIT_SANITIZE)
  target_compile_definitions(acceptance_support PUBLIC WRIT_SANITIZED)
endif()

# Several programs, so that ctest can run them side by side.
writ_test(acceptance_tests
  SOURCES
    backup_test.cc
    health_test.cc
    moving_test.cc
    outage_test.cc
    pooler_test.cc
    rebuild_test.cc
    start_test.cc
  LIBRARIES acceptance_support writ_connect
  LABELS acceptance full)

writ_test(audit_tests
  SOURCES
    audit_fields_test.cc
    audit_test.cc
    console_test.cc
    history_test.cc
    identity_test.cc
    scenario_test.cc
    scopes_test.cc
    visibility_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance full)

writ_test(large_log_tests
  SOURCES
    large_log_test.cc
    ${PROJECT_SOURCE_DIR}/tests/projections/settings/log.cc
  LIBRARIES acceptance_support writ_projections
  LABELS acceptance full)

writ_test(resources_tests
  SOURCES
    resources_client_test.cc
    resources_commit_test.cc
    resources_deletion_test.cc
    resources_discovery_test.cc
    resources_history_test.cc
    resources_hostile_test.cc
    resources_model.cc
    resources_operator_test.cc
    resources_pages_test.cc
    resources_random_test.cc
    resources_test.cc
    resources_watch_test.cc
    task_history.cc
    task_request.cc
  LIBRARIES acceptance_support writ_service writ_client
  LABELS acceptance full)

# The program with a type added in code: task_type.cc replaces service/resources/types.cc.
add_executable(writ_with_tasks ${PROJECT_SOURCE_DIR}/tools/main.cc task_type.cc)
target_link_libraries(writ_with_tasks PRIVATE writ_program)
target_compile_definitions(resources_tests PRIVATE WRIT_WITH_TASKS="$<TARGET_FILE:writ_with_tasks>")
add_dependencies(resources_tests writ_with_tasks)

writ_test(apply_tests
  SOURCES
    apply_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance)

writ_test(customer_flow
  SOURCES
    customer_flow_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance)

writ_test(operate_tests
  SOURCES
    operate_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance full)

writ_test(proof_tests
  SOURCES
    proof_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance full)

writ_test(concurrency_tests
  SOURCES
    audit_concurrent_test.cc
    bounds_test.cc
    one_record_test.cc
    two_processes_test.cc
    watch_slow_test.cc
    watch_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance concurrent full)

writ_test(crash_tests
  SOURCES
    crash_load.cc
    crash_test.cc
    revival_test.cc
  LIBRARIES acceptance_support
  LABELS acceptance full)

writ_test(bad_input_tests
  SOURCES
    bad_request_test.cc
    bad_settings_test.cc
    cost_test.cc
    ${PROJECT_SOURCE_DIR}/tests/service/http/raw_client.cc
    ${PROJECT_SOURCE_DIR}/tests/service/http/test_certificate.cc
  LIBRARIES acceptance_support writ_service
  LABELS acceptance full)

# Their largest requests need a core of their own to end before the server's deadline.
set_tests_properties(resources_tests bad_input_tests PROPERTIES PROCESSORS 2 COST 800)
