writ_test(projections_tests
  SOURCES
    append_sql_test.cc
    settings/append_plan_test.cc
    replay/changed_paths_check_test.cc
    changes/changed_paths_test.cc
    changes/leaf_origins_test.cc
    replay/continuous_check_test.cc
    replay/erasure_test.cc
    replay/export_test.cc
    replay/rebuild_test.cc
    settings/log.cc
    settings/reader_test.cc
    settings/table_test.cc
    resources/list_cost_test.cc
    resources/type_indexes_test.cc
    replay/verify_test.cc
    # Here and not with the tests of schema/, because it compares with PostgreSQL's result for the same text.
    ${PROJECT_SOURCE_DIR}/tests/schema/json/jsonb_text_test.cc
  LIBRARIES test_support writ_projections
  LABELS concurrent)
