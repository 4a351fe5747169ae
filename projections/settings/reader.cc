#include "projections/settings/reader.h"

#include <set>
#include <unordered_map>

#include "events/log/cache/stale_reads.h"
#include "projections/settings/guards.h"
#include "projections/settings/table.h"
#include "schema/json/protojson.h"
#include "schema/json/stable_bytes.h"

namespace writ {
namespace {

constexpr std::size_t kMostReads = 32;  // in one query: leaves some of a crowd to the other queries

std::string stream_of(const std::string& key) { return std::string(kSettingsStreamPrefix) + key; }
std::string guard_stream_of(const std::string& key) {
  return std::string(kGuardStreamPrefix) + key;
}

std::shared_ptr<const StoredSettings> parse(ParsedRows& parsed, const std::string& key,
                                            const Latest& latest) {
  return latest ? parsed.parse(key, latest->version.value, latest->payload) : nullptr;
}

std::vector<std::string> chain_keys(const ScopeKey& key) {
  std::vector<std::string> keys;
  keys.reserve(3);
  for (const ScopeKey& level : key.levels()) keys.push_back(level.storage_key());
  return keys;
}

ChainState chain_state(const SettingsReader::Found& found) {
  ChainState scopes(found.stored.size());
  for (std::size_t i = 0; i < scopes.size(); ++i) scopes[i] = {found.stored[i], found.guards[i]};
  return scopes;
}

EncodedSettings encode_settings(const Resolution& resolution, bool json) {
  return std::make_shared<const std::string>(json ? write_json(resolution.settings)
                                                  : stable_bytes(resolution.settings));
}

}  // namespace

SettingsReader::Resolved SettingsReader::chain(const ScopeKey& key,
                                               std::chrono::steady_clock::time_point deadline) {
  const Found found = fetch(chain_keys(key), deadline);
  return {chains_.find(chain_state(found), wall_clock()), found.head};
}

EncodedSettings SettingsReader::encoded(const ScopeKey& key, bool json,
                                        std::chrono::steady_clock::time_point deadline) {
  return encode_settings(chain(key, deadline).chain->resolution, json);
}

EncodedSettings MemoryReader::encoded(const ScopeKey& key, bool json,
                                      std::chrono::steady_clock::time_point deadline) {
  const std::string name = (json ? "j" : "b") + key.storage_key();
  const std::uint64_t generation = state_->generation();
  if (auto hit = encoded_.find(name, generation, wall_clock());
      hit && reader_.is_alone() && state_->generation() == generation)
    return hit;
  const std::vector<std::string> keys = chain_keys(key);
  const auto read = cached(keys, deadline);
  if (read)
    if (auto hit = encoded_.find(name, *read, wall_clock())) return hit;
  const ChainState scopes =
      chain_state(read ? parse_all(keys, *read) : table_.fetch(keys, deadline));
  const Resolution resolution = resolve(levels_of(scopes), wall_clock());
  EncodedSettings result = encode_settings(resolution, json);
  if (read) encoded_.keep(name, *read, resolution, result);
  return result;
}

void SettingsReader::forget() {
  parsed_events_->forget();
  chains_.forget();
}

void MemoryReader::forget() {
  SettingsReader::forget();
  table_.forget();
  encoded_.clear();
}

void TableReader::forget() {
  SettingsReader::forget();
  parsed_.forget();
}

SettingsReader::Found MemoryReader::fetch(const std::vector<std::string>& keys,
                                          std::chrono::steady_clock::time_point deadline) {
  const auto read = cached(keys, deadline);
  return read ? parse_all(keys, *read) : table_.fetch(keys, deadline);
}

std::optional<LogState::Found> MemoryReader::cached(
    const std::vector<std::string>& keys, std::chrono::steady_clock::time_point deadline) {
  std::vector<std::string> streams;
  streams.reserve(2 * keys.size());
  for (const std::string& key : keys) {
    streams.push_back(stream_of(key));
    streams.push_back(guard_stream_of(key));
  }
  auto found = reader_.read_cached(streams, deadline);
  if (found) return found;
  // What was served must be in the cache by then, or an outage right afterwards would find nothing.
  if (StaleReads::current() != nullptr) return reader_.read(streams, deadline);
  warmer_.warm(state_->missing(streams));
  return std::nullopt;
}

SettingsReader::Found MemoryReader::parse_all(const std::vector<std::string>& keys,
                                              const LogState::Found& read) {
  Found found{{}, read.head};
  found.stored.resize(keys.size());
  found.guards.resize(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    found.stored[i] = parse(*parsed_events(), keys[i], read.latest[2 * i]);
    if (const Latest& guard = read.latest[2 * i + 1])
      found.guards[i] = parsed_events()->parse_guard(guard_stream_of(keys[i]), guard->version.value,
                                                     guard->payload);
  }
  return found;
}

Latest MemoryReader::recall(const std::string& key) {
  const auto known = state_->find({stream_of(key)});
  return known ? known->latest.front() : nullptr;
}

struct TableReader::Question : SharedQueries::Question {
  std::vector<std::string> keys;
  Found found;
};

TableReader::TableReader(ConnectionPool& pool, std::size_t queries, const ReaderCaches& caches)
    : SettingsReader(caches),
      pool_(pool),
      parsed_(caches.parsed),
      queries_(queries, kMostReads,
               [this](const auto& questions, auto deadline) { run(questions, deadline); }) {}

SettingsReader::Found TableReader::fetch(const std::vector<std::string>& keys,
                                         std::chrono::steady_clock::time_point deadline) {
  const auto question = std::make_shared<Question>();
  question->keys = keys;
  queries_.ask(question, deadline);
  return std::move(question->found);
}

/// Rows that several reads share are parsed once; if one cannot be parsed, only the reads that
/// asked for it fail.
void TableReader::run(const SharedQueries::Questions& questions,
                      std::chrono::steady_clock::time_point deadline) {
  std::set<std::string> keys;
  for (const auto& question : questions) {
    const auto& wanted = static_cast<Question&>(*question).keys;
    keys.insert(wanted.begin(), wanted.end());
  }
  const SettingsAtHead read = pool_.read(deadline, [&](Connection& connection) {
    return fetch_settings(connection, {keys.begin(), keys.end()});
  });
  std::unordered_map<std::string, const SettingsRow*> rows, guards;
  for (const SettingsRow& row : read.guards) guards[row.key] = &row;
  for (const SettingsRow& row : read.rows) rows[row.key] = &row;
  for (const auto& one : questions) {
    auto& question = static_cast<Question&>(*one);
    question.found.head = read.head;
    for (const std::string& key : question.keys) {
      const auto row = rows.find(key), guard = guards.find(key);
      try {
        question.found.stored.push_back(
            row == rows.end() ? nullptr
                              : parsed_.parse(key, row->second->version, row->second->data));
        question.found.guards.push_back(guard == guards.end()
                                            ? nullptr
                                            : parsed_.parse_guard(guard_stream_of(key),
                                                                  guard->second->version,
                                                                  guard->second->data));
      } catch (const CorruptLog&) {
        question.error = std::current_exception();
        break;
      }
    }
  }
}

}  // namespace writ
