// What Kubernetes' clients ask besides the objects, and the answers.

#include <boost/test/unit_test.hpp>
#include <fstream>

#include "tests/acceptance/support/resources.h"
#include "tests/acceptance/support/tokens.h"

namespace writ::test {
namespace {

constexpr char kPools[] = R"yaml(
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pools.acme.example}
spec:
  group: acme.example
  scope: Namespaced
  names: {plural: pools, kind: Pool}
  versions:
  - name: v1
    served: true
    storage: true
    schema: &schema
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: object, properties: {workers: {type: integer, maximum: 9}}}
              text: {type: string}
          status: {type: object, properties: {workers: {type: integer}, selector: {type: string}}}
    subresources:
      status: {}
      scale:
        specReplicasPath: .spec.size.workers
        statusReplicasPath: .status.workers
        labelSelectorPath: .status.selector
  - {name: v1beta1, served: true, storage: false, schema: *schema, deprecated: true}
  - name: v1alpha1
    served: true
    storage: false
    schema: *schema
    deprecated: true
    deprecationWarning: 'say "v1"'
)yaml";

struct Pools {
  Pools() { std::ofstream(directory.path() / "pools.yaml") << kPools; }

  std::vector<std::string> arguments() const {
    std::vector<std::string> all = on(database);
    all.insert(all.end(), {"--definitions", directory.path().string()});
    return all;
  }

  const TemporaryDirectory directory;
  const TestDatabase database;
};

struct ServedPools : Pools {
  std::string make(const std::string& version, const std::string& name, const std::string& spec) {
    const std::string pools = "/apis/acme.example/" + version + "/namespaces/a/pools";
    const HttpAnswer made = client.call(
        "POST", pools, R"({"metadata":{"name":")" + name + R"("},"spec":)" + spec + "}");
    BOOST_REQUIRE_MESSAGE(made.status == 201, made.body);
    return pools + "/" + name;
  }

  WritProcess writ{arguments()};
  ResourceClient client{writ.port()};
};

}  // namespace

BOOST_FIXTURE_TEST_CASE(a_caller_is_told_what_it_may_do_in_the_namespace_it_asks_about, Pools) {
  Tokens tokens;
  tokens.create("editor", "editor", "ns:v1:a");
  const WritProcess writ(tokens.with(arguments()));
  ResourceClient client(writ.port());
  const auto rules = [&](const std::string& body) {
    const HttpAnswer answer = client.call(
        "POST", "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews", body, tokens.as("editor"));
    BOOST_REQUIRE_MESSAGE(answer.status == 201, answer.body);
    std::string verbs;
    const Json review = answer.json();
    for (const Json& rule : review.at("status").at("resourceRules").elements())
      for (const Json& verb : rule.at("verbs").elements()) verbs += verb.text() + " ";
    return verbs;
  };
  const std::string all = "get list watch create delete patch update ";
  BOOST_TEST(rules(R"({"spec":{"namespace":"v1:a"}})") == all);
  BOOST_TEST(rules(R"({"spec":{"namespace":"v1:b"}})") == "");
  // k8s\0, and a message whose field 2 is the review, whose field 2 is its spec, whose field 1 is
  // the namespace.
  const std::string message("k8s\0\x12\x08\x12\x06\x0a\x04v1:a", 14);
  BOOST_TEST(rules(message) == all);
}

BOOST_FIXTURE_TEST_CASE(a_watch_of_namespaces_streams_those_that_appear, ServedPools) {
  const std::string namespaces = "/api/v1/namespaces";
  const std::string watch = namespaces + "?watch=true&timeoutSeconds=1&resourceVersion=";
  make("v1", "p", "{}");
  const HttpAnswer list = client.get(namespaces);
  BOOST_TEST(list.json().at("items").elements().size() == 1u, list.body);
  BOOST_TEST(client.get(watch + version_of(list)).body == "");
  client.call("POST", "/apis/acme.example/v1/namespaces/b/pools", "{}");
  const std::string news = client.get(watch + version_of(list)).body;
  BOOST_TEST(news.find(R"("name":"b")") != std::string::npos, news);
  BOOST_TEST(news.starts_with(R"({"object":{)"), news);
  BOOST_TEST(error_text(client.get(namespaces + "?watch=true&timeoutSeconds=x")) ==
             "400 BadRequest BadRequest");
}

BOOST_FIXTURE_TEST_CASE(each_answer_of_a_deprecated_version_warns, ServedPools) {
  const auto warning = [&](const std::string& path) { return client.get(path).header("Warning"); };
  const std::string beta = make("v1beta1", "p", "{}"), alpha = make("v1alpha1", "p", "{}");
  BOOST_TEST(warning(beta) == R"(299 - "acme.example/v1beta1 Pool is deprecated")");
  BOOST_TEST(warning(alpha) == R"(299 - "say \"v1\"")");
  BOOST_TEST(warning(make("v1", "p", "{}")) == "");
  for (const char* const path : {"", "?watch=true&timeoutSeconds=1", "/none", "?limit=x"})
    BOOST_TEST(warning("/apis/acme.example/v1alpha1/namespaces/a/pools" + std::string(path)) ==
                   R"(299 - "say \"v1\"")",
               path);
  const HttpAnswer committed = client.commit(
      R"([{"op":"create","apiVersion":"acme.example/v1beta1","kind":"Pool","namespace":"a","object":{}}])");
  BOOST_TEST(committed.header("Warning") == R"(299 - "acme.example/v1beta1 Pool is deprecated")");
}

// Each version has its own objects: the empty new one must not hide those of the old one.
BOOST_FIXTURE_TEST_CASE(a_version_that_was_only_added_is_not_preferred, Pools) {
  const std::string added =
      replaced(replaced(kPools, "name: v1beta1", "name: v2"), "name: v1alpha1", "name: v1beta1");
  std::ofstream(directory.path() / "pools.yaml") << added;
  const WritProcess writ(arguments());
  ResourceClient client(writ.port());
  const Json group = client.get("/apis/acme.example").json();
  BOOST_TEST(text_at(group, {"preferredVersion", "version"}) == "v1");
  std::string versions;
  for (const Json& one : group.at("versions").elements())
    versions += text_at(one, {"version"}) + " ";
  BOOST_TEST(versions == "v1 v2 v1beta1 ");
}

BOOST_FIXTURE_TEST_CASE(an_object_is_scaled_at_its_part_scale, ServedPools) {
  const std::string pool = make("v1", "p", R"({"text":"x","size":{"workers":2}})");
  const std::string scale = pool + "/scale";
  client.call("PATCH", pool + "/status", R"({"status":{"workers":1,"selector":"pool=p"}})");
  const HttpAnswer read = client.get(scale);
  BOOST_TEST(text_at(read.json(), {"apiVersion"}) == "autoscaling/v1");
  BOOST_TEST(text_at(read.json(), {"kind"}) == "Scale");
  BOOST_TEST(version_of(read) == version_of(client.get(pool)));
  BOOST_TEST(uid_of(read) == uid_of(client.get(pool)));
  BOOST_TEST(read.json().at("spec").dump() == R"({"replicas":2})");
  BOOST_TEST(read.json().at("status").dump() == R"({"replicas":1,"selector":"pool=p"})");

  // The scale in an answer, and the object afterwards.
  const auto change = [&](const std::string& method, const std::string& body) {
    const HttpAnswer answer = client.call(method, scale, body);
    if (answer.status != 200) return error_text(answer);
    const Json scaled = answer.json();
    const Json* const replicas = scaled.at("spec").find("replicas");
    return (replicas == nullptr ? "none" : replicas->dump()) + " " +
           client.get(pool).json().at("spec").dump();
  };
  BOOST_TEST(change("PATCH", R"({"spec":{"replicas":3}})") ==
             R"(3 {"size":{"workers":3},"text":"x"})");
  BOOST_TEST(change("PATCH", R"([{"op":"test","path":"/spec/replicas","value":3},)"
                             R"({"op":"replace","path":"/spec/replicas","value":4}])") ==
             R"(4 {"size":{"workers":4},"text":"x"})");
  BOOST_TEST(
      change("PUT", replaced(client.get(scale).body, R"("replicas":4)", R"("replicas":5)")) ==
      R"(5 {"size":{"workers":5},"text":"x"})");
  BOOST_TEST(change("PUT", read.body) == "409 Conflict ResourceVersionConflict");
  BOOST_TEST(change("PATCH", R"({"spec":{"replicas":10}})") ==
             "422 Invalid FieldValueInvalid spec.size.workers");
  BOOST_TEST(change("PATCH", R"({"spec":{"replicas":-1}})") ==
             "422 Invalid FieldValueInvalid spec.replicas");
  BOOST_TEST(change("PATCH", R"([{"op":"add","path":"/metadata/labels","value":{}}])") ==
             "422 Invalid FieldValueForbidden");
  for (const std::string& body : {client.get(pool).body, std::string("{}"), std::string("[]")})
    BOOST_TEST(change("PUT", body) == "400 BadRequest BadRequest", body);
  BOOST_TEST(change("DELETE", "") == "405 MethodNotAllowed MethodNotAllowed");
  // Programs in Go omit a 0.
  BOOST_TEST(change("PUT", R"({"kind":"Scale","apiVersion":"autoscaling/v1","spec":{}})") ==
             R"(0 {"size":{"workers":0},"text":"x"})");
  BOOST_TEST(client.get("/apis/acme.example/v1").body.find("pools/scale") != std::string::npos);
  BOOST_TEST(client.get(make("v1beta1", "p", "{}") + "/scale").status == 404);
}

}  // namespace writ::test
