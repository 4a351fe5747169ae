#include "projections/settings/reader.h"

#include <set>
#include <unordered_map>

#include "projections/settings/table.h"

namespace writ {
namespace {

constexpr std::size_t kMostReads = 32;  // in one query: leaves some of a crowd to the other queries

std::string stream_of(const std::string& key) { return std::string(kSettingsStreamPrefix) + key; }

std::shared_ptr<const StoredSettings> parse(ParsedRows& parsed, const std::string& key,
                                            const Latest& latest) {
  return latest ? parsed.parse(key, latest->version.value, latest->payload) : nullptr;
}

}  // namespace

SettingsReader::Found MemoryReader::fetch(const std::vector<std::string>& keys,
                                          std::chrono::steady_clock::time_point deadline) {
  std::vector<std::string> streams;
  streams.reserve(keys.size());
  for (const std::string& key : keys) streams.push_back(stream_of(key));
  const LogState::Found read = reader_.read(streams, deadline);
  Found found{{}, read.head};
  found.stored.reserve(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i)
    found.stored.push_back(parse(parsed_, keys[i], read.latest[i]));
  return found;
}

std::shared_ptr<const StoredSettings> MemoryReader::recall(const std::string& key) {
  const auto known = state_->find({stream_of(key)});
  return known ? parse(parsed_, key, known->latest.front()) : nullptr;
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
  std::unordered_map<std::string, const SettingsRow*> rows;
  for (const SettingsRow& row : read.rows) rows[row.key] = &row;
  for (const auto& one : questions) {
    auto& question = static_cast<Question&>(*one);
    question.found.head = read.head;
    for (const std::string& key : question.keys) {
      const auto row = rows.find(key);
      try {
        question.found.stored.push_back(
            row == rows.end() ? nullptr
                              : parsed_.parse(key, row->second->version, row->second->data));
      } catch (const CorruptLog&) {
        question.error = std::current_exception();
        break;
      }
    }
  }
}

}  // namespace writ
