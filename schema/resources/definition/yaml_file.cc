#include "schema/resources/definition/yaml_file.h"

#include <set>

#include "schema/text/quote.h"

namespace writ {
namespace {

/// JSON keys are strings, so kubectl turns `on: 1` into `"true": 1`.
std::string kubectl_key(const DocumentNode& key) {
  const JsonValue name = key.resolve();
  if (name.is_null()) throw BadDocument(key.line, "a key must not be null; write it in quotes");
  return name.string() != nullptr ? *name.string() : json_text(name);
}

const JsonValue& object_meta_schema() {
  static const JsonValue schema = std::get<JsonValue>(parse_json(R"({"properties": {
      "name": {"type": "string"}, "generateName": {"type": "string"},
      "namespace": {"type": "string"}, "resourceVersion": {"type": "string"},
      "labels": {"additionalProperties": {"type": "string"}},
      "annotations": {"additionalProperties": {"type": "string"}},
      "finalizers": {"items": {"type": "string"}},
      "ownerReferences": {"items": {"properties": {"name": {"type": "string"}}}}}})"));
  return schema;
}

/// What is known about the place of a value.
struct YamlTarget {
  enum Place {
    kEnvelope,    // around objects and definitions, as in a List
    kDefinition,  // in a CustomResourceDefinition or ResourceRules
    kProperties,  // the `properties` of a schema in one
    kStringEnum,  // the `enum` of a string in one
    kString,      // a string or a list of strings
    kObject,      // the root of an object, with its `schema`
    kData,        // anything else; `schema` may be null
  };
  Place place;
  const JsonValue* schema = nullptr;

  const JsonValue* find(std::initializer_list<std::string_view> path) const {
    return schema == nullptr ? nullptr : schema->find(path);
  }
  bool takes_string() const {
    return place == kString || (schema != nullptr && schema->text_at({"type"}) == "string");
  }

  YamlTarget member(const DocumentNode& map, const std::string& key) const {
    if (place == kEnvelope) return *this;
    if (place == kProperties) return {kDefinition};
    if (place == kDefinition) return {place_in_definition(map, key)};
    if (key == "metadata" && (place == kObject || find({"x-kubernetes-embedded-resource"})))
      return {kData, &object_meta_schema()};
    const JsonValue* const property = find({"properties", key});
    return {kData, property != nullptr ? property : find({"additionalProperties"})};
  }

  static Place place_in_definition(const DocumentNode& map, const std::string& key) {
    static const std::set<std::string_view> strings = {
        "categories", "description", "kind", "message",    "name",     "pattern",
        "plural",     "reason",      "rule", "shortNames", "singular", "title"};
    if (key == "properties") return kProperties;
    if (key == "example") return kData;
    if (key != "default" && key != "enum") return strings.contains(key) ? kString : kDefinition;
    if (map.text_at("type") != "string") return kData;
    return key == "enum" ? kStringEnum : kString;
  }
};

/// Property names and enum values of a definition are read as kubectl reads them, with a warning:
/// stored definitions have them so, and reading them otherwise would be an incompatible change.
class YamlConverter {
 public:
  YamlConverter(const SchemaLookup& schemas, std::vector<YamlFile::Warning>* warnings)
      : schemas_(schemas), warnings_(warnings) {}

  JsonValue convert(const DocumentNode& node, YamlTarget target) {
    if (node.is_map())
      return convert_map(node, target.place == YamlTarget::kEnvelope ? identify(node) : target);
    if (node.is_list()) {
      JsonValue::Array elements;
      target.schema = target.find({"items"});
      for (const auto& child : node.children) elements.push_back(convert(*child.value, target));
      return elements;
    }
    refuse_nul(node);
    if (node.kind != DocumentNode::Kind::kPlain || node.is_null()) return node.resolve();
    if (target.takes_string()) return as_typed(node);
    if (target.place == YamlTarget::kStringEnum) warn_unless_string(node, "Writ and kubectl read");
    return node.resolve();
  }

 private:
  YamlTarget identify(const DocumentNode& map) const {
    const std::string_view kind = map.text_at("kind");
    if (const JsonValue* schema = schemas_ ? schemas_(map.text_at("apiVersion"), kind) : nullptr)
      return {YamlTarget::kObject, schema};
    const bool definition = kind == "CustomResourceDefinition" || kind == "ResourceRules";
    return {definition ? YamlTarget::kDefinition : YamlTarget::kEnvelope};
  }

  JsonValue convert_map(const DocumentNode& map, const YamlTarget& target) {
    JsonValue::Object members;
    for (const auto& [key, value] : map.children) {
      refuse_nul(*key);
      const bool typed = target.member(map, key->text).schema != nullptr;
      const std::string name = typed ? key->text : kubectl_key(*key);
      if (typed && key->text.find_first_not_of("0123456789") != std::string::npos)
        warn_unless_string(*key, "kubectl would read");
      if (target.place == YamlTarget::kProperties && name != key->text)
        warn_unless_string(*key, "Writ and kubectl read");
      if (!members.emplace(name, convert(*value, target.member(map, name))).second)
        throw BadDocument(key->line, "the key " + quote_start(name, 64) +
                                         " is given twice, in two spellings; write them in quotes");
    }
    return members;
  }

  static void refuse_nul(const DocumentNode& node) {
    if (node.text.find('\0') != std::string::npos)
      throw BadDocument(node.line, "must not contain U+0000");
  }

  std::string as_typed(const DocumentNode& node) {
    warn_unless_string(node, "kubectl would read");
    return node.text;
  }

  void warn_unless_string(const DocumentNode& node, const std::string& who_reads) {
    constexpr std::size_t kMaxWarnings = 100;
    if (warnings_->size() == kMaxWarnings) return;
    std::string meaning;
    try {
      const JsonValue value = node.resolve();
      if (value.string() != nullptr) return;
      meaning = "the " + std::string(value.type_name()) + " " + json_text(value);
    } catch (const BadDocument&) {
      meaning = "a number";
    }
    warnings_->push_back({node.line, "write " + quote_start(node.text, 64) +
                                         " in quotes: " + who_reads + " it as " + meaning});
  }

  const SchemaLookup& schemas_;
  std::vector<YamlFile::Warning>* warnings_;
};

/// Removes a step from the front of a JSON Pointer, if it is there.
bool take_pointer_step(std::string_view* pointer, std::string_view name) {
  const std::string step = pointer_step(name);
  if (*pointer != step && !pointer->starts_with(step + "/")) return false;
  pointer->remove_prefix(step.size());
  return true;
}

bool take_pointer_key(std::string_view* pointer, const DocumentNode& key) {
  try {
    return take_pointer_step(pointer, key.text) || take_pointer_step(pointer, kubectl_key(key));
  } catch (const BadDocument&) {
    return false;  // a key that has a meaning only as typed
  }
}

}  // namespace

YamlFile::YamlFile(std::vector<DocumentNode::Ptr> documents, const SchemaLookup& schemas)
    : nodes_(std::move(documents)) {
  YamlConverter converter(schemas, &warnings_);
  for (const DocumentNode::Ptr& node : nodes_)
    documents_.push_back(converter.convert(*node, {YamlTarget::kEnvelope}));
}

int YamlFile::find_line(std::size_t document, std::string_view pointer) const {
  if (document >= nodes_.size()) return 1;
  const DocumentNode* node = nodes_[document].get();
  int line = node->line;
  for (std::size_t index = 0; !pointer.empty() && index < node->children.size();) {
    const auto& [key, value] = node->children[index];
    if (key ? take_pointer_key(&pointer, *key)
            : take_pointer_step(&pointer, std::to_string(index))) {
      line = (key ? key : value)->line;
      node = value.get();
      index = 0;
    } else {
      ++index;
    }
  }
  return line;
}

}  // namespace writ
