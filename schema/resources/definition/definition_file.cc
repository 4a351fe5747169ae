#include "schema/resources/definition/definition_file.h"

#include <algorithm>
#include <deque>
#include <map>

#include "schema/resources/definition/custom_resource_definition.h"
#include "schema/resources/definition/declared_object.h"
#include "schema/resources/definition/yaml_file.h"
#include "schema/text/quote.h"

namespace writ {
namespace {

/// Whether a document is clearly something else. A declaration with a mistake in its `apiVersion`
/// or `kind` must stay an error: skipping it would retire its type, or drop its rules.
bool is_other_kind(const JsonValue& document) {
  const std::string_view version = document.text_at({"apiVersion"});
  const std::string_view kind = document.text_at({"kind"});
  if (kind.empty() && (document.find({"spec"}) || document.find({"items"}))) return false;
  return document.object() != nullptr && !version.starts_with("apiextensions.k8s.io") &&
         !version.starts_with("writ.dev") && !kind.starts_with("CustomResourceDefinition") &&
         kind != "ResourceRules" && kind != "List";
}

/// All declarations of the files.
class Declarations {
 public:
  Declarations(DefinitionFindings* findings, std::function<void(const std::string&)> warn)
      : findings_(findings), warn_(std::move(warn)) {}

  /// `file` must not move.
  void read(const DefinitionFile& file) {
    take([&] {
      const std::size_t rules = rules_.size();
      const YamlFile& parsed = files_.emplace_back(parse(file));
      if (parsed.documents().empty()) skip(file.name + ":1", "there is no document in the file");
      for (const auto& [line, message] : parsed.warnings())
        warn(file.name + ":" + std::to_string(line) + ": " + message);
      for (std::size_t i = 0; i < parsed.documents().size(); ++i)
        take([&] { add({&file.name, &parsed, i, "", findings_}, parsed.documents()[i]); });
      if (rules_.size() == rules)
        files_.pop_back();  // only rules are read later, and need its lines
    });
  }

  std::vector<Definition> finish() {
    for (const Declaration& rules : rules_) take([&] { apply(rules); });
    if (types_.empty() && !last_skipped_.empty() && findings_ == nullptr)
      throw BadDefinition(last_skipped_ + ", and no other file declares a type");
    std::vector<Definition> definitions;
    for (Definition& definition : definitions_) {
      complete(&definition);
      definitions.push_back(std::move(definition));
    }
    if (findings_ != nullptr) check_look_ups(definitions);
    return definitions;
  }

 private:
  void warn(const std::string& message) {
    if (findings_ != nullptr) findings_->warnings.push_back(message);
    if (warn_) warn_(message);
  }

  void skip(const std::string& place, const std::string& why) {
    warn(place + ": skipped: " + why);
    last_skipped_ = place + ": " + why;
  }

  /// The types may be declared elsewhere.
  void check_look_ups(const std::vector<Definition>& definitions) {
    for (const auto& [place, api_version, kind] : findings_->look_ups)
      if (std::ranges::none_of(definitions, [&](const Definition& one) {
            return one.type.api_version() == api_version && one.type.kind == kind;
          }))
        findings_->warnings.push_back(place + ": the kind " + kind + " of " + api_version +
                                      " is not declared here");
  }

  /// Reads one of several: the others are read even if this one has an error.
  template <typename Read>
  void take(const Read& read) {
    try {
      read();
    } catch (const BadDefinition& e) {
      if (findings_ == nullptr) throw;
      findings_->faults.emplace_back(e.what());
    }
  }

  struct Declaration {
    DeclarationSource source;
    JsonValue value;
  };

  static YamlFile parse(const DefinitionFile& file) {
    try {
      return YamlFile(file.text);
    } catch (const BadDocument& error) {
      throw BadDefinition(file.name + ":" + std::to_string(error.line()) + ": " + error.what());
    }
  }

  void add(const DeclarationSource& source, const JsonValue& value) {
    if (is_other_kind(value)) {
      const std::string_view kind = value.text_at({"kind"});
      return skip(
          source.line_of("/kind"),
          (kind.empty() ? "a document without a kind" : "the kind " + quote_start(kind, 64)) +
              " is not a CustomResourceDefinition or ResourceRules");
    }
    DeclaredObject object(source, "", value);
    const std::string type = object.text("apiVersion") + ", " + object.text("kind");
    if (type == "v1, List" || type == "apiextensions.k8s.io/v1, CustomResourceDefinitionList") {
      std::size_t index = 0;
      for (const DeclaredObject& element : object.objects("items"))
        add({source.name, source.file, source.document,
             source.pointer + "/items/" + std::to_string(index++), findings_},
            element.members());
    } else if (type == "apiextensions.k8s.io/v1, CustomResourceDefinition") {
      add_definitions(source, std::move(object));
    } else if (type == "writ.dev/v1, ResourceRules") {
      rules_.push_back({source, value});
    } else {
      source.refuse("/kind",
                    "must be a CustomResourceDefinition of apiextensions.k8s.io/v1 or "
                    "ResourceRules of writ.dev/v1, not " +
                        type);
    }
  }

  /// A type that is declared twice names both places.
  void add_place(std::map<std::string, std::string>* places, const DeclarationSource& source,
                 const std::string& name, const std::string& what) {
    const auto [first, added] = places->emplace(name, source.line_of("/metadata/name"));
    if (!added)
      source.refuse("/metadata/name",
                    what + name + " is declared twice; the first is at " + first->second);
  }

  void add_definitions(const DeclarationSource& source, DeclaredObject declaration) {
    std::vector<Definition> versions = read_custom_resource_definition(declaration);
    const std::string name = declaration.object("metadata").text("name");
    add_place(&types_, source, name, "the type ");
    if (versions.size() > 1) {
      std::string served;
      for (const Definition& one : versions)
        served += (served.empty() ? "" : ", ") + one.type.version;
      warn(source.line_of("/spec/versions") + ": " + name + " serves " + served +
           "; each version is a separate store, without conversion, and kubectl lists " +
           versions.front().type.version);
    }
    for (Definition& version : versions) {
      by_name_[name].push_back(&definitions_.emplace_back(std::move(version)));
    }
  }

  void apply(const Declaration& rules) {
    DeclaredObject object(rules.source, "", rules.value);
    object.skip("apiVersion");
    object.skip("kind");
    const std::string name = object.object("metadata").text("name");
    if (!types_.contains(name) && findings_ != nullptr && !findings_->faults.empty())
      return;  // perhaps it
    if (!types_.contains(name))
      rules.source.refuse("/metadata/name", "there is no CustomResourceDefinition " + name);
    add_place(&ruled_, rules.source, name, "ResourceRules for ");
    read_resource_rules(std::move(object), by_name_[name]);
  }

  DefinitionFindings* const findings_;
  const std::function<void(const std::string&)> warn_;
  std::string last_skipped_;
  std::deque<YamlFile> files_;          // these and
  std::deque<Definition> definitions_;  // these stay where they are
  std::map<std::string, std::vector<Definition*>> by_name_;
  std::map<std::string, std::string> types_, ruled_;  // and where they are declared
  std::vector<Declaration> rules_;
};

}  // namespace

std::vector<Definition> read_definitions(std::vector<DefinitionFile> files,
                                         DefinitionFindings* findings,
                                         const std::function<void(const std::string&)>& warn) {
  Declarations declarations(findings, warn);
  for (DefinitionFile& file : files) {
    declarations.read(file);
    std::string().swap(file.text);
  }
  return declarations.finish();
}

}  // namespace writ
