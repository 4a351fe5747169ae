#include "service/resources/registry/manifests.h"

#include "events/sha256.h"
#include "service/resources/built_in_types.h"

namespace writ {
namespace {

JsonValue::Object declared_rules(const KnownDefinition& type) {
  JsonValue::Object spec;
  if (type.revision != 0) return spec;  // they are code
  for (const char* const name : {"conditions", "finalizers", "indexes", "orderedIndexes", "printer",
                                 "retention", "rules", "sorted"})
    if (const JsonValue* const value = type.declaration.find({name})) spec[name] = *value;
  for (const char* const derived : {kReleasedIndex, kReferredIndex})
    spec["indexes"].object()->erase(derived);
  std::erase_if(spec, [](const auto& one) {
    return one.second == JsonValue(JsonValue::Array()) ||
           one.second == JsonValue(JsonValue::Object());
  });
  return spec;
}

JsonValue declared_version(const KnownDefinition& type, bool is_first) {
  JsonValue version =
      JsonValue::Object{{"name", type.type.version}, {"served", true}, {"storage", is_first}};
  JsonValue& schema = version["schema"]["openAPIV3Schema"] = type.schema.copy_declaration();
  if (schema.is_null())
    schema = JsonValue::Object{{"type", "object"}, {"x-kubernetes-preserve-unknown-fields", true}};
  const PublishedFields& published = type.published;
  if (type.status_apart) version["subresources"]["status"] = JsonValue::Object();
  if (!published.scale.is_null()) version["subresources"]["scale"] = published.scale;
  if (!published.printer_columns.is_null())
    version["additionalPrinterColumns"] = published.printer_columns;
  JsonValue::Array fields;
  for (const std::string& path : published.selectable_fields)
    fields.emplace_back(JsonValue::Object{{"jsonPath", path}});
  if (!fields.empty()) version["selectableFields"] = std::move(fields);
  if (published.deprecation) {
    version["deprecated"] = true;
    version["deprecationWarning"] = *published.deprecation;
  }
  return version;
}

JsonValue declared_crd(const Definitions& types, const KnownDefinition& type) {
  JsonValue spec = JsonValue::Object{{"group", type.type.group},
                                     {"scope", type.namespaced ? "Namespaced" : "Cluster"}};
  for (const char* const name :
       {"categories", "kind", "listKind", "plural", "shortNames", "singular"})
    spec["names"][name] = *type.declaration.find({name});
  JsonValue::Array versions;
  for (const KnownDefinition& one : types.all())
    if (one.is_declared() && one.crd_name() == type.crd_name())
      versions.push_back(declared_version(one, versions.empty()));
  spec["versions"] = std::move(versions);
  return spec;
}

}  // namespace

std::map<std::string, const KnownDefinition*> declared_manifests(const Definitions& types,
                                                                 const KnownDefinition& kind) {
  std::map<std::string, const KnownDefinition*> found;
  if (kind.built_in != BuiltIn::kManifest) return found;
  for (const KnownDefinition& one : types.all()) {
    if (!one.is_declared() || (&kind == &rules_type() && declared_rules(one).empty())) continue;
    const KnownDefinition*& newest = found[one.crd_name()];
    if (newest == nullptr || newest->recorded < one.recorded) newest = &one;
  }
  return found;
}

std::string declared_manifest(const Definitions& types, const KnownDefinition& kind,
                              const KnownDefinition& newest, const StreamState& recorded) {
  std::string uid = hex(sha256(manifest_stream(kind, newest.crd_name()))).substr(0, 32);
  for (const std::size_t place : {20, 16, 12, 8}) uid.insert(place, 1, '-');
  JsonValue manifest =
      JsonValue::Object{{"apiVersion", kind.type.api_version()}, {"kind", kind.type.kind}};
  manifest["metadata"] = JsonValue::Object{
      {"name", newest.crd_name()},
      {"uid", uid},
      {"creationTimestamp", format_timestamp(recorded.recorded_at).substr(0, 19) + "Z"}};
  manifest["metadata"]["labels"]["writ.dev/declared-by"] = newest.revision == 0 ? "file" : "code";
  manifest["spec"] = &kind == &crd_type() ? declared_crd(types, newest) : declared_rules(newest);
  complete_built_in(kind, manifest);
  return json_text(manifest);
}

}  // namespace writ
