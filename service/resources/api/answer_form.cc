#include "service/resources/api/answer_form.h"

#include <algorithm>
#include <chrono>

#include "projections/resources/table.h"
#include "schema/json/parsed_size.h"
#include "schema/resources/query/json_path.h"
#include "schema/text/rfc3339.h"
#include "service/resources/write/object.h"
#include "service/rpc/memory_reservation.h"

namespace writ {
namespace {

constexpr std::string_view kMeta = "meta.k8s.io/v1";

JsonValue column(const char* name, const char* type, const char* format) {
  return JsonValue::Object{
      {"name", name}, {"type", type}, {"format", format}, {"description", ""}, {"priority", 0}};
}

/// Beside the name.
JsonValue::Array columns_of(const KnownDefinition& type) {
  const JsonValue::Array* const declared = type.published.printer_columns.array();
  if (declared != nullptr && !declared->empty()) return *declared;
  JsonValue age = column("Age", "date", "");
  age["jsonPath"] = ".metadata.creationTimestamp";
  return {std::move(age)};
}

JsonValue cell_of(const JsonValue& object, const JsonValue& column) {
  const auto found = find_by_path(object, column.text_at({"jsonPath"}));
  if (found.empty() || found.front()->is_null()) return {};
  if (column.text_at({"type"}) == "date") return age_text(field_text(found.front()));
  const bool is_plain = found.front()->array() == nullptr && found.front()->object() == nullptr;
  return is_plain ? *found.front() : JsonValue(json_text(*found.front()));
}

JsonValue metadata_alone(const JsonValue& object) {
  return JsonValue::Object{{"kind", "PartialObjectMetadata"},
                           {"apiVersion", kMeta},
                           {"metadata", *object.find({"metadata"})}};
}

/// A stored object, parsed within the memory budget, with room for two copies.
struct BudgetedObject {
  BudgetedObject(const RequestContext* context, std::string_view text) : memory(context) {
    // A list by an index waits within a transaction, which may be idle for ten seconds.
    memory.add(3 * parsed_size(text), std::chrono::seconds(5));
    value = read_stored(text, "a resource");
  }

  MemoryReservation memory;
  JsonValue value;
};

}  // namespace

AnswerForm::AnswerForm(const KnownDefinition& type, std::string_view accept,
                       std::string_view include, std::int64_t past, const RequestContext* context)
    : type_(type),
      include_(include.empty() ? "Metadata" : include),
      past_(past),
      context_(context) {
  // The first type that we support; all clients name plain JSON last.
  const std::string_view first = accept.substr(0, accept.find(','));
  const auto has = [&](std::string_view word) { return first.find(word) != first.npos; };
  if (has("as=Table") && has("v=v1") && !has("v=v1beta1")) as_ = As::kTable;
  if (has("as=PartialObjectMetadata")) as_ = As::kMetadata;
}

void AnswerForm::choose(Selector labels, Selector fields) {
  labels_ = std::move(labels);
  fields_ = std::move(fields);
}

bool AnswerForm::is_chosen(std::string_view text) const {
  return chooses_all() || matches(BudgetedObject(context_, text).value);
}

std::string AnswerForm::head() const {
  const std::string kind = R"({"kind":")", version = R"(","apiVersion":")";
  if (as_ == As::kObject)
    return kind + type_.list_kind + version + type_.type.api_version() + R"(","items":[)";
  if (as_ == As::kMetadata)
    return kind + "PartialObjectMetadataList" + version + std::string(kMeta) + R"(","items":[)";
  JsonValue::Array columns = {column("Name", "string", "name")};
  for (JsonValue& one : columns_of(type_)) {
    one.object()->erase("jsonPath");
    columns.push_back(std::move(one));
  }
  return kind + "Table" + version + std::string(kMeta) + R"(","columnDefinitions":)" +
         json_text(columns) + R"(,"rows":[)";
}

std::string AnswerForm::tail(Position position, const std::string& cursor) const {
  std::string text = R"(],"metadata":{"resourceVersion":")" + version(position);
  if (!cursor.empty()) text += R"(","continue":")" + cursor;
  return text + "\"}}";
}

JsonValue AnswerForm::with_version(JsonValue object, Position position) const {
  if (position.value > 0) object["metadata"]["resourceVersion"] = version(position);
  return object;
}

std::string AnswerForm::row(const JsonValue& object, Position position) const {
  JsonValue::Array cells = {object.text_at({"metadata", "name"})};
  for (const JsonValue& one : columns_of(type_)) cells.push_back(cell_of(object, one));
  JsonValue row = JsonValue::Object{{"cells", std::move(cells)}};
  const JsonValue whole = with_version(object, position);
  if (include_ != "None") row["object"] = include_ == "Object" ? whole : metadata_alone(whole);
  return json_text(row);
}

std::optional<std::string> AnswerForm::item(std::string_view text, Position position) const {
  if (as_ == As::kObject && chooses_all()) return with_resource_version(text, version(position));
  const BudgetedObject parsed(context_, text);
  const JsonValue& object = parsed.value;
  if (!matches(object)) return std::nullopt;
  if (as_ == As::kTable) return row(object, position);
  if (as_ == As::kMetadata) return json_text(metadata_alone(with_version(object, position)));
  return with_resource_version(text, version(position));
}

std::string AnswerForm::one(std::string_view text, Position position) const {
  if (as_ == As::kObject)
    return position.value == 0 ? std::string(text) : with_resource_version(text, version(position));
  const BudgetedObject parsed(context_, text);
  const JsonValue& object = parsed.value;
  if (as_ == As::kMetadata) return json_text(metadata_alone(with_version(object, position)));
  return head() + row(object, position) + tail(position);
}

std::string age_text(std::string_view time) {
  const std::optional<UnixTime> since = parse_rfc3339(time);
  if (!since) return "<unknown>";
  const std::int64_t now = std::chrono::duration_cast<std::chrono::seconds>(
                               std::chrono::system_clock::now().time_since_epoch())
                               .count();
  const std::int64_t seconds = std::max<std::int64_t>(now - since->seconds, 0);
  constexpr std::int64_t kMinute = 60, kHour = 3600, kDay = 86400, kYear = 365 * kDay;
  // Two units while the first is small.
  const auto text = [&](std::int64_t unit, char name, std::int64_t part, char part_name,
                        std::int64_t both) {
    std::string out = std::to_string(seconds / unit) + name;
    if (seconds < both && seconds % unit / part > 0)
      out += std::to_string(seconds % unit / part) + part_name;
    return out;
  };
  if (seconds < 2 * kMinute) return std::to_string(seconds) + "s";
  if (seconds < 3 * kHour) return text(kMinute, 'm', 1, 's', 10 * kMinute);
  if (seconds < 2 * kDay) return text(kHour, 'h', kMinute, 'm', 8 * kHour);
  if (seconds < 2 * kYear) return text(kDay, 'd', kHour, 'h', 8 * kDay);
  return text(kYear, 'y', kDay, 'd', 8 * kYear);
}

}  // namespace writ
