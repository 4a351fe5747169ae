#include "projections/settings/reader.h"

#include <set>
#include <unordered_map>

#include "projections/settings/guards.h"
#include "projections/settings/table.h"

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

}  // namespace

SettingsReader::Resolved SettingsReader::chain(const ScopeKey& key,
                                               std::chrono::steady_clock::time_point deadline) {
  std::vector<std::string> keys;
  for (const ScopeKey& level : key.levels()) keys.push_back(level.storage_key());
  Found found = fetch(keys, deadline);
  ChainState scopes(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i)
    scopes[i] = {std::move(found.stored[i]), std::move(found.guards[i])};
  return {chains_.find(scopes, wall_clock()), found.head};
}

void SettingsReader::forget() {
  parsed_events_->forget();
  chains_.forget();
}

void MemoryReader::forget() {
  SettingsReader::forget();
  table_.forget();
}

void TableReader::forget() {
  SettingsReader::forget();
  parsed_.forget();
}

SettingsReader::Found MemoryReader::fetch(const std::vector<std::string>& keys,
                                          std::chrono::steady_clock::time_point deadline) {
  std::vector<std::string> streams;
  streams.reserve(2 * keys.size());
  for (const std::string& key : keys) {
    streams.push_back(stream_of(key));
    streams.push_back(guard_stream_of(key));
  }
  if (const std::vector<std::string> missing = state_->missing(streams); !missing.empty()) {
    warmer_.warm(missing);
    return table_.fetch(keys, deadline);
  }
  const LogState::Found read = reader_.read(streams, deadline);
  Found found{{}, read.head};
  found.stored.resize(keys.size());
  found.guards.resize(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    found.stored[i] = parse(*parsed_events(), keys[i], read.latest[2 * i]);
    if (const Latest& guard = read.latest[2 * i + 1])
      found.guards[i] =
          parsed_events()->parse_guard(streams[2 * i + 1], guard->version.value, guard->payload);
  }
  return found;
}

std::shared_ptr<const StoredSettings> MemoryReader::recall(const std::string& key) {
  const auto known = state_->find({stream_of(key)});
  return known ? parse(*parsed_events(), key, known->latest.front()) : nullptr;
}

struct TableReader::Question : SharedQueries::Question {
  std::vector<std::string> keys;
  Found found;
};

TableReader::TableReader(ConnectionPool& pool, std::size_t queries)
    : pool_(pool), queries_(queries, kMostReads, [this](const auto& questions, auto deadline) {
        run(questions, deadline);
      }) {}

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
