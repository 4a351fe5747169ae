// The whole `writ` command line, with a resource type defined in C++.

#include "schema/resources/definition.h"
#include "tools/run_main.h"

int main(int argc, char** argv) {
  writ::Definition job;
  job.type = {"batch.example", "v1", "Job", "jobs"};
  job.source = __FILE__;
  job.schema = writ::Schema(std::get<writ::JsonValue>(writ::parse_json(R"({
    "type": "object",
    "properties": {"spec": {"type": "object", "properties": {"queue": {"type": "string"}}}}})")));
  job.indexes["queue"] = [](const writ::JsonValue& object) {
    return std::vector{std::string(object.text_at({"spec", "queue"}))};
  };
  job.summarize = [](const writ::JsonValue& object) {
    return std::string(object.text_at({"metadata", "name"})) + " waits\n";
  };
  return writ::run_main(argc, argv, {job});
}
