#include "service/audit/subject.h"

#include <algorithm>

#include "projections/resources/history.h"
#include "projections/resources/table.h"
#include "projections/resources/type_indexes.h"
#include "schema/json/parsed_size.h"
#include "schema/json/pointer.h"
#include "schema/resources/definition/declaration.h"
#include "schema/text/near_miss.h"
#include "service/api/requests.h"
#include "service/resources/definitions.h"

namespace writ {
namespace {

constexpr std::size_t kLongestPointer = 1024;

}  // namespace

void check_pointer(const std::string& pointer, const std::string& path) {
  if (pointer.size() > kLongestPointer)
    refuse({{path, "invalid " + path + ": must be at most 1024 bytes"}});
  if (!parse_pointer(pointer))
    refuse({{path, "invalid " + path +
                       ": must be a JSON Pointer, such as /spec/limit or "
                       "/metadata/labels/example.com~1team"}});
}

ToldRecord resource_record(const RequestContext& context, const std::string& text, bool has_key) {
  if (checked_resource(text, has_key, "resource").name.empty())
    refuse({{"resource", "invalid resource: name one, as TYPE/NAMESPACE/NAME"}});
  context.set_log_key(text);
  return {stream_of_resource(context.caller.instance, text), text,
          "there never was a resource " + text};
}

void check_type(Connection& connection, const std::string& subject, const std::string& path) {
  const std::string type = ResourceSubject::parse(subject).type;
  if (Definitions().find_id(type) != nullptr) return;  // built in
  std::vector<std::string> known;
  read_declarations(connection, {}, [&](const JsonValue& declaration, Position) {
    known.push_back(read_names(declaration).type.id());
  });
  if (std::ranges::find(known, type) != known.end()) return;
  const std::string near = nearest_name(type, known);
  refuse({{path, "invalid " + path + ": there never was a type " + type +
                     (near.empty() ? "" : "; did you mean " + near + "?")}});
}

ObjectAt object_at(Connection& connection, const Caller& caller, const ToldRecord& record,
                   Position position, MemoryReservation& memory) {
  ObjectAt found{read_states(connection, {record.stream}, position).front(), {}};
  if (!found.event) return found;
  if (!found.event->payload) throw_erased(connection, caller, *found.event, record.name, true);
  memory.add(kAuditCopies * parsed_size(*found.event->payload));
  found.object = read_stored(*found.event->payload,
                             "the payload at position " + std::to_string(position.value));
  return found;
}

}  // namespace writ
