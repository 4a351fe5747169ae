#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

#include "events/bounded_cache.h"
#include "flyteidl2/settings/settings_definition.pb.h"
#include "writ/guard/v1/guard.pb.h"

namespace writ {

/// The settings of one scope, parsed and ready to merge.
struct StoredSettings {
  flyteidl2::settings::Settings settings;
  std::int64_t version;
  bool has_newer = false;  ///< A newer program stored a setting that this one does not know.
  std::size_t bytes = 0;   ///< Memory, if it is from ParsedRows.
};

struct StoredGuard {
  guard::v1::Guard guard;
  std::int64_t version = 0;
  std::size_t bytes = 0;  ///< Memory, if it is from ParsedRows.
};

/// Parses records and guards, and does not parse one again while it stays the same. It compares the
/// stored key, version and every byte of the text; if they are the same, it returns the very same
/// object. So no change can be missed, whoever made it. Thread-safe.
class ParsedRows {
 public:
  /// Keeps about `capacity` bytes of texts and their parsed form.
  explicit ParsedRows(std::size_t capacity = std::size_t{32} << 20) : kept_(capacity) {}

  /// Throws CorruptLog for a record that cannot be read.
  std::shared_ptr<const StoredSettings> parse(const std::string& key, std::int64_t version,
                                              const std::string& text);
  /// The same for a guard, by its stream.
  std::shared_ptr<const StoredGuard> parse_guard(const std::string& stream, std::int64_t version,
                                                 const std::string& text);
  void forget();

 private:
  struct Parsed {
    std::string text;
    std::shared_ptr<const StoredSettings> stored;
    std::shared_ptr<const StoredGuard> guard = {};
  };

  void keep(const std::string& key, Parsed parsed);

  std::mutex mutex_;
  BoundedCache<std::string, Parsed> kept_;
};

}  // namespace writ
