set(test_proto_root ${CMAKE_CURRENT_SOURCE_DIR}/proto)
set(test_generated_root ${CMAKE_CURRENT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${test_generated_root})
set(all_kinds ${test_generated_root}/writ/test/all_kinds.pb)
add_custom_command(
  OUTPUT ${all_kinds}.cc ${all_kinds}.h
  COMMAND protobuf::protoc --cpp_out=${test_generated_root} -I ${test_proto_root} writ/test/all_kinds.proto
  DEPENDS ${test_proto_root}/writ/test/all_kinds.proto
  VERBATIM)
add_library(schema_test_proto STATIC ${all_kinds}.cc ${all_kinds}.h)
target_compile_options(schema_test_proto PRIVATE -w)
target_include_directories(schema_test_proto SYSTEM PUBLIC ${test_generated_root})
target_link_libraries(schema_test_proto PUBLIC protobuf::libprotobuf)

writ_test(schema_tests
  SOURCES
    runs/bounds_test.cc
    runs/cases.cc
    runs/random_test.cc
    runs/resources_test.cc
    runs/rules_test.cc
    text/base64_test.cc
    text/hex_test.cc
    settings/leaf_diff_test.cc settings/leaf_test.cc
    settings/merge_test.cc
    formats/name_syntax_test.cc
    text/near_miss_test.cc
    json/json_patch_test.cc
    json/merge_patch_test.cc
    json/pointer_test.cc
    json/read_test.cc
    json/value_test.cc
    json/write_test.cc
    settings/payload_diff_test.cc
    settings/prune_test.cc
    formats/quantity_test.cc
    text/quote_test.cc
    text/rfc3339_test.cc
    settings/scope_test.cc
    settings/settings_tree.cc
    settings/validate_test.cc
    wire_contract_test.cc
  LIBRARIES writ_schema schema_test_proto)

writ_test(resource_schema_tests
  SOURCES
    resources/definition_change_test.cc
    resources/definition_file_test.cc
    resources/definition_test.cc
    resources/known_definitions_test.cc
    resources/note.cc
    resources/object_diff_test.cc
    resources/schema_rules_test.cc
    resources/schema_test.cc
    resources/yaml_file_test.cc
  LIBRARIES writ_schema)

writ_test(cel_tests
  SOURCES
    cel/budget_test.cc
    cel/cases_test.cc
    cel/program_test.cc
    cel/typed.cc
    cel/view_test.cc
  LIBRARIES writ_schema
  LABELS concurrent)

# For tests/clients, which compare with other implementations.
add_executable(cel_evaluate cel/evaluate_lines.cc cel/typed.cc)
target_link_libraries(cel_evaluate PRIVATE writ_schema)
