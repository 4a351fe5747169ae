// Creates, lists and watches the jobs of server.cc. Usage: jobs_client URL

#include <csignal>
#include <iostream>

#include "tools/client/resources.h"

namespace {

writ::JsonValue job(const char* name, const char* queue, const char* team) {
  writ::JsonValue object;
  object["apiVersion"] = "batch.example/v1";
  object["kind"] = "Job";
  object["metadata"]["name"] = name;
  object["metadata"]["labels"]["team"] = team;
  object["spec"]["queue"] = queue;
  return object;
}

void run(writ::client::Resources& resources) {
  const writ::ResourceType jobs{"batch.example", "v1", "Job", "jobs"};
  const writ::JsonValue first = resources.create(job("a", "R&D", "blue"));
  resources.create(job("b", "R&D", "red"));
  resources.create(job("c", "R&D", "blue"));
  resources.create(job("d", "sales", "blue"));

  const writ::client::Selection blue{.name_space = "v1", .labels = "team in (blue)"};
  writ::client::Page page;
  do {
    page = resources.page(jobs, blue,
                          {.limit = 1, .index = "queue", .value = "R&D", .cursor = page.cursor});
    for (const writ::JsonValue& item : page.items) std::cout << resources.print(item, true);
  } while (!page.cursor.empty());

  writ::client::ControlState state = resources.control(first, "scheduler");
  state.data["node"] = "n1";
  resources.set_control(first, "scheduler", state);
  std::cout << json_text(resources.control(first, "scheduler").data) << '\n';
  resources.remove_control(first, "scheduler");

  resources.create(job("e", "R&D", "red"));
  resources.remove(first);
  resources.watch(jobs, blue, page.resource_version, [](const writ::client::WatchEvent& event) {
    std::cout << event.type << ' ' << event.object.text_at({"metadata", "name"}) << '\n';
    return event.type != "DELETED";
  });
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  try {
    writ::client::Resources resources(writ::client::Server{.url = argc > 1 ? argv[1] : ""});
    run(resources);
  } catch (const std::exception& e) {
    std::cerr << e.what() << '\n';
    return 1;
  }
}
