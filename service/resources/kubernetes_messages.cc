#include "service/resources/kubernetes_messages.h"

#include <google/protobuf/unknown_field_set.h>
#include <algorithm>
#include <span>
#include <string>

#include "events/types.h"
#include "schema/text/quote.h"
#include "schema/text/utf8.h"
#include "service/resources/error.h"

namespace writ {
namespace {

/// Go sends every field that is not a pointer, so only the optional types keep a zero value.
enum class Wire {
  kString,
  kOptionalString,
  kInteger,
  kOptionalInteger,
  kBoolean,
  kTime,
  kMicroTime,
  kStringMap,
  kMessage
};

struct WireField {
  int number;
  std::string_view name;
  Wire type = Wire::kString;
  std::span<const WireField> members = {};
  bool repeated = false;
};

constexpr WireField kTimeFields[] = {{1, "seconds", Wire::kOptionalInteger},
                                     {2, "nanos", Wire::kOptionalInteger}};
constexpr WireField kEntryFields[] = {{1, "key"}, {2, "value"}};
constexpr WireField kTypeFields[] = {{1, "apiVersion"}, {2, "kind"}};
constexpr WireField kEnvelopeFields[] = {{1, "typeMeta", Wire::kMessage, kTypeFields}};
constexpr WireField kOwnerFields[] = {{1, "kind"},
                                      {3, "name"},
                                      {4, "uid"},
                                      {5, "apiVersion"},
                                      {6, "controller", Wire::kBoolean},
                                      {7, "blockOwnerDeletion", Wire::kBoolean}};
constexpr WireField kMetadataFields[] = {
    {1, "name"},
    {2, "generateName"},
    {3, "namespace"},
    {5, "uid"},
    {6, "resourceVersion"},
    {7, "generation", Wire::kInteger},
    {8, "creationTimestamp", Wire::kTime},
    {9, "deletionTimestamp", Wire::kTime},
    {11, "labels", Wire::kStringMap},
    {12, "annotations", Wire::kStringMap},
    {13, "ownerReferences", Wire::kMessage, kOwnerFields, true},
    {14, "finalizers", Wire::kString, {}, true}};
constexpr WireField kPreconditionFields[] = {{1, "uid", Wire::kOptionalString},
                                             {2, "resourceVersion", Wire::kOptionalString}};
constexpr WireField kDeleteOptionsFields[] = {
    {2, "preconditions", Wire::kMessage, kPreconditionFields},
    {3, "orphanDependents", Wire::kBoolean},
    {4, "propagationPolicy"},
    {5, "dryRun", Wire::kString, {}, true}};
constexpr WireField kNamespaceSpecFields[] = {{1, "finalizers", Wire::kString, {}, true}};
constexpr WireField kNamespaceStatusFields[] = {{1, "phase"}};
constexpr WireField kNamespaceFields[] = {{1, "metadata", Wire::kMessage, kMetadataFields},
                                          {2, "spec", Wire::kMessage, kNamespaceSpecFields},
                                          {3, "status", Wire::kMessage, kNamespaceStatusFields}};
constexpr WireField kLeaseSpecFields[] = {{1, "holderIdentity", Wire::kOptionalString},
                                          {2, "leaseDurationSeconds", Wire::kOptionalInteger},
                                          {3, "acquireTime", Wire::kMicroTime},
                                          {4, "renewTime", Wire::kMicroTime},
                                          {5, "leaseTransitions", Wire::kOptionalInteger},
                                          {6, "strategy", Wire::kOptionalString},
                                          {7, "preferredHolder", Wire::kOptionalString}};
constexpr WireField kLeaseFields[] = {{1, "metadata", Wire::kMessage, kMetadataFields},
                                      {2, "spec", Wire::kMessage, kLeaseSpecFields}};
constexpr WireField kReferenceFields[] = {
    {1, "kind"},       {2, "namespace"},       {3, "name"},     {4, "uid"},
    {5, "apiVersion"}, {6, "resourceVersion"}, {7, "fieldPath"}};
constexpr WireField kSourceFields[] = {{1, "component"}, {2, "host"}};
constexpr WireField kSeriesFields[] = {{1, "count", Wire::kInteger},
                                       {2, "lastObservedTime", Wire::kMicroTime}};
constexpr WireField kCoreEventFields[] = {{1, "metadata", Wire::kMessage, kMetadataFields},
                                          {2, "involvedObject", Wire::kMessage, kReferenceFields},
                                          {3, "reason"},
                                          {4, "message"},
                                          {5, "source", Wire::kMessage, kSourceFields},
                                          {6, "firstTimestamp", Wire::kTime},
                                          {7, "lastTimestamp", Wire::kTime},
                                          {8, "count", Wire::kInteger},
                                          {9, "type"},
                                          {10, "eventTime", Wire::kMicroTime},
                                          {11, "series", Wire::kMessage, kSeriesFields},
                                          {12, "action"},
                                          {13, "related", Wire::kMessage, kReferenceFields},
                                          {14, "reportingComponent"},
                                          {15, "reportingInstance"}};
constexpr WireField kNewEventFields[] = {{1, "metadata", Wire::kMessage, kMetadataFields},
                                         {2, "eventTime", Wire::kMicroTime},
                                         {3, "series", Wire::kMessage, kSeriesFields},
                                         {4, "reportingController"},
                                         {5, "reportingInstance"},
                                         {6, "action"},
                                         {7, "reason"},
                                         {8, "regarding", Wire::kMessage, kReferenceFields},
                                         {9, "related", Wire::kMessage, kReferenceFields},
                                         {10, "note"},
                                         {11, "type"},
                                         {12, "deprecatedSource", Wire::kMessage, kSourceFields},
                                         {13, "deprecatedFirstTimestamp", Wire::kTime},
                                         {14, "deprecatedLastTimestamp", Wire::kTime},
                                         {15, "deprecatedCount", Wire::kInteger}};

std::span<const WireField> wire_fields(std::string_view api_version, std::string_view kind) {
  if (kind == "DeleteOptions") return kDeleteOptionsFields;
  if (kind == "Namespace" && api_version == "v1") return kNamespaceFields;
  if (kind == "Lease" && api_version == "coordination.k8s.io/v1") return kLeaseFields;
  if (kind == "Event" && api_version == "v1") return kCoreEventFields;
  if (kind == "Event" && api_version == "events.k8s.io/v1") return kNewEventFields;
  throw ResourceError(415, "UnsupportedMediaType", "UnsupportedMediaType",
                      "protobuf is not supported for the kind " + quote_start(kind, 64) +
                          "; send application/json");
}

bool is_wire_integer(Wire type) { return type == Wire::kInteger || type == Wire::kOptionalInteger; }

JsonValue wire_schema(std::span<const WireField> fields) {
  using Members = JsonValue::Object;
  JsonValue schema = Members{{"type", "object"}};
  for (const WireField& field : fields) {
    if (field.name == "metadata") continue;
    JsonValue one = Members{{"type", "string"}};
    if (field.type == Wire::kMessage) one = wire_schema(field.members);
    if (is_wire_integer(field.type))
      one = Members{{"type", "integer"}, {"format", "int32"}, {"minimum", 0}};
    if (field.type == Wire::kTime || field.type == Wire::kMicroTime) {
      // One time that Go cannot parse would break every list. Below allOf, the format leaves `self`
      // a string.
      one["allOf"] = JsonValue::Array{Members{{"format", "date-time"}}};
      const bool is_micro = field.type == Wire::kMicroTime;
      one["x-kubernetes-validations"] = JsonValue::Array{Members{
          {"rule", is_micro ? "self.matches('T.*[.][0-9]{6}[-+Z]')" : "self.matches('T.*[Z0-9]$')"},
          {"message", is_micro ? "needs six fractional digits, as in 2026-01-31T12:00:00.000000Z"
                               : "must be written as in 2026-01-31T12:00:00Z"}}};
    }
    schema["properties"][field.name] =
        field.repeated ? Members{{"type", "array"}, {"items", one}} : one;
  }
  return schema;
}

[[noreturn]] void refuse_wire(std::string_view name) {
  throw ResourceError::bad_request("the protobuf body is malformed at " + std::string(name));
}

JsonValue decode_wire(std::string_view bytes, std::span<const WireField> fields);

JsonValue decode_wire_time(const std::string& bytes, const WireField& field) {
  constexpr std::int64_t kYear10000 = 253'402'300'800;
  if (bytes.empty()) return {};
  JsonValue parts = decode_wire(bytes, kTimeFields);
  const auto number = [&](const char* name, std::int64_t end) {
    const std::int64_t value = parts[name].is_null() ? 0 : *parts[name].integer();
    if (value < 0 || value >= end) refuse_wire(field.name);
    return value;
  };
  const std::string time =
      format_timestamp(Timestamp(std::chrono::seconds(number("seconds", kYear10000)) +
                                 std::chrono::microseconds(number("nanos", 1'000'000'000) / 1000)));
  return field.type == Wire::kMicroTime ? time : time.substr(0, 19) + "Z";
}

/// Null for a value that JSON leaves out.
JsonValue decode_wire_value(const google::protobuf::UnknownField& value, const WireField& field) {
  using google::protobuf::UnknownField;
  const bool is_varint = is_wire_integer(field.type) || field.type == Wire::kBoolean;
  if (value.type() != (is_varint ? UnknownField::TYPE_VARINT : UnknownField::TYPE_LENGTH_DELIMITED))
    refuse_wire(field.name);
  if (field.type == Wire::kBoolean) return value.varint() != 0;
  if (is_varint)
    return field.type == Wire::kInteger && value.varint() == 0 ? JsonValue() : value.varint();
  const std::string& bytes = value.length_delimited();
  if (field.type == Wire::kMessage) return decode_wire(bytes, field.members);
  if (field.type == Wire::kStringMap) return decode_wire(bytes, kEntryFields);
  if (field.type == Wire::kTime || field.type == Wire::kMicroTime)
    return decode_wire_time(bytes, field);
  if (!is_utf8(bytes) || bytes.find('\0') != std::string::npos) refuse_wire(field.name);
  return field.type == Wire::kString && !field.repeated && bytes.empty() ? JsonValue() : bytes;
}

template <typename Visit>
void visit_wire(std::string_view bytes, const Visit& visit) {
  google::protobuf::UnknownFieldSet values;
  if (!values.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    refuse_wire("the start of a field");
  for (int i = 0; i < values.field_count(); ++i) visit(values.field(i));
}

JsonValue decode_wire(std::string_view bytes, std::span<const WireField> fields) {
  JsonValue object = JsonValue::Object();
  visit_wire(bytes, [&](const google::protobuf::UnknownField& given) {
    const auto field = std::ranges::find(fields, given.number(), &WireField::number);
    JsonValue value = field == fields.end() ? JsonValue() : decode_wire_value(given, *field);
    if (value.is_null()) return;
    JsonValue& member = object[field->name];
    if (field->repeated && member.is_null()) member = JsonValue::Array();
    if (field->repeated)
      member.array()->push_back(std::move(value));
    else if (field->type == Wire::kStringMap)
      member[value.text_at({"key"})] = value.text_at({"value"});
    else
      member = std::move(value);
  });
  return object;
}

}  // namespace

JsonValue built_in_schema(std::string_view api_version, std::string_view kind) {
  return wire_schema(wire_fields(api_version, kind));
}

JsonValue decode_kubernetes_protobuf(std::string_view body) {
  body.remove_prefix(kProtobufMagic.size());
  const JsonValue envelope = decode_wire(body, kEnvelopeFields);
  const std::string_view api_version = envelope.text_at({"typeMeta", "apiVersion"}),
                         kind = envelope.text_at({"typeMeta", "kind"});
  const WireField content[] = {{2, "raw", Wire::kMessage, wire_fields(api_version, kind)}};
  JsonValue object = std::move(decode_wire(body, content)["raw"]);
  object["apiVersion"] = api_version;
  object["kind"] = kind;
  return object;
}

}  // namespace writ
