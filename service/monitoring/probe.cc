#include "service/monitoring/probe.h"

#include <algorithm>
#include <utility>

#include "events/database/log_head.h"
#include "events/errors.h"
#include "events/log/write/write_check.h"

namespace writ {

DatabaseProbe::DatabaseProbe(std::string conninfo)
    : conninfo_(std::move(conninfo)), thread_([this] { work(); }) {}

DatabaseProbe::~DatabaseProbe() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    if (begun_ > done_ && connection_) connection_->cut();
  }
  asked_.notify_all();
  thread_.join();
}

DatabaseProbe::Finding DatabaseProbe::ask(std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
  // A query that runs already may have started before the event that the caller asks about.
  const std::uint64_t question = begun_ + 1;
  wanted_ = std::max(wanted_, question);
  asked_.notify_one();
  if (!answered_.wait_for(lock, patience, [&] { return done_ >= question; }))
    return {finding_.trouble == kNoStandby ? kNoStandby : "the database does not answer",
            finding_.head};
  return finding_;
}

void DatabaseProbe::work() {
  std::unique_lock lock(mutex_);
  while (true) {
    asked_.wait(lock, [this] { return stopping_ || wanted_ > begun_; });
    if (stopping_) return;
    ++begun_;
    lock.unlock();
    Finding finding = look();
    lock.lock();
    if (!finding.trouble.empty()) finding.head = finding_.head;
    finding_ = std::move(finding);
    done_ = begun_;
    answered_.notify_all();
  }
}

DatabaseProbe::Finding DatabaseProbe::look() {
  try {
    // If the connection was lost while idle, that says nothing about the database now.
    if (connection_ && connection_->usable()) {
      try {
        return {"", read_head()};
      } catch (const NotReplicated&) {
        throw;
      } catch (const ConnectionLost&) {
      }
    }
    {
      const std::lock_guard lock(mutex_);
      if (stopping_) return {};
    }
    auto fresh = std::make_unique<Connection>(conninfo_);
    {
      const std::lock_guard lock(mutex_);
      connection_.swap(fresh);
      if (stopping_) return {};
    }
    return {"", read_head()};
  } catch (const NotReplicated&) {
    return {kNoStandby, {}};
  } catch (const StorageUnavailable&) {
    return {"the database is unavailable", {}};
  } catch (const StorageError&) {
    return {"the database refuses to show the log", {}};
  }
}

Position DatabaseProbe::read_head() {
  return {
      head_row(connection_->exec("SELECT position FROM log_head ORDER BY position DESC LIMIT 1"))[0]
          .as<std::int64_t>()};
}

}  // namespace writ
