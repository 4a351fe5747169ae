#include "projections/settings/parsed_rows.h"

#include "events/errors.h"
#include "projections/policies/table.h"
#include "schema/json/protojson.h"

namespace writ {
namespace {

constexpr std::size_t kBytesPerRow = 512;

/// Reads every field once: protobuf completes maps when they are first read, and that must happen
/// before other threads read them too. Returns the memory used, which the text does not predict: a
/// short map entry takes twenty times its length.
std::size_t finish(const google::protobuf::Message& message) {
  (void)message.ByteSizeLong();
  return message.SpaceUsedLong();
}

/// A row of our own table. One that cannot be read is a broken table, not a bad request.
std::shared_ptr<const StoredSettings> parsed(const std::string& key, std::int64_t version,
                                             const std::string& text) {
  auto stored = std::make_shared<StoredSettings>();
  const JsonRead read = read_json(text, &stored->settings, JsonMode::kStored);
  if (read.error)
    throw CorruptLog("the settings row " + key + " cannot be read: " + read.error->message());
  stored->version = version;
  stored->has_newer = !read.unknown_fields.empty();
  stored->bytes = finish(stored->settings);
  return stored;
}

}  // namespace

std::shared_ptr<const StoredSettings> ParsedRows::parse(const std::string& key,
                                                        std::int64_t version,
                                                        const std::string& text) {
  {
    const std::scoped_lock lock(mutex_);
    const Parsed* const kept = kept_.find(key);
    if (kept != nullptr && kept->stored->version == version && kept->text == text)
      return kept->stored;
  }
  std::shared_ptr<const StoredSettings> stored = parsed(key, version, text);
  keep(key, {text, stored});
  return stored;
}

std::shared_ptr<const StoredGuard> ParsedRows::parse_guard(const std::string& stream,
                                                           std::int64_t version,
                                                           const std::string& text) {
  {
    const std::scoped_lock lock(mutex_);
    const Parsed* const kept = kept_.find(stream);
    if (kept != nullptr && kept->guard->version == version && kept->text == text)
      return kept->guard;
  }
  const auto stored =
      std::make_shared<StoredGuard>(StoredGuard{parse_policy<guard::v1::Guard>(text), version});
  stored->bytes = finish(stored->guard);
  keep(stream, {text, nullptr, stored});
  return stored;
}

void ParsedRows::forget() {
  const std::scoped_lock lock(mutex_);
  kept_.clear();
}

void ParsedRows::keep(const std::string& key, Parsed parsed) {
  const std::size_t weight = kBytesPerRow + parsed.text.size() +
                             (parsed.stored ? parsed.stored->bytes : parsed.guard->bytes);
  const std::scoped_lock lock(mutex_);
  kept_.keep(key, std::move(parsed), weight);
}

}  // namespace writ
