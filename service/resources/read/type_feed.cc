#include "service/resources/read/type_feed.h"

#include <algorithm>

namespace writ {
namespace {

constexpr std::size_t kMostKept = 4 << 20;
constexpr std::size_t kMostNews = 1 << 20;
constexpr std::chrono::seconds kFeedTimeout{10};

}  // namespace

std::shared_ptr<TypeFeed::Type> TypeFeed::watch(const std::string& type) {
  const std::lock_guard lock(mutex_);
  std::weak_ptr<Type>& known = types_[type];
  std::shared_ptr<Type> found = known.lock();
  if (!found) known = found = std::make_shared<Type>(pool_, type);
  return found;
}

TypeChanges TypeFeed::Type::read(Position after, Position up_to) const {
  return pool_.read(ConnectionPool::Clock::now() + kFeedTimeout, [&](Connection& connection) {
    return read_type_changes(connection, type_, after, up_to);
  });
}

/// Called under the lock.
void TypeFeed::Type::read_on(Position head) {
  TypeChanges read = this->read(up_to_, head);
  if (read.log != log_) {  // something may have been erased
    kept_.clear();
    bytes_ = 0;
    before_ = up_to_;
    log_ = read.log;
  }
  for (TypeChange& change : read.changes) {
    bytes_ += change.bytes();
    kept_.push_back(std::make_shared<const TypeChange>(std::move(change)));
  }
  up_to_ = read.up_to;
  while (bytes_ > kMostKept && kept_.size() > 1) {
    before_ = kept_.front()->position;
    bytes_ -= kept_.front()->bytes();
    kept_.pop_front();
  }
}

TypeFeed::Type::News TypeFeed::Type::after(Position position, Position head) {
  std::unique_lock lock(mutex_);
  if (position > up_to_) {
    kept_.clear();
    bytes_ = 0;
    before_ = up_to_ = position;
  }
  if (head > up_to_) read_on(head);  // also to learn of what was erased
  News news{{}, position};
  if (position < before_) {
    lock.unlock();
    TypeChanges read = this->read(position, head);
    for (TypeChange& change : read.changes)
      news.changes.push_back(std::make_shared<const TypeChange>(std::move(change)));
    news.up_to = read.up_to;
    return news;
  }
  auto next =
      std::ranges::upper_bound(kept_, position, {}, [](const auto& one) { return one->position; });
  for (std::size_t bytes = 0; next != kept_.end() && bytes < kMostNews; ++next) {
    bytes += (*next)->bytes();
    news.changes.push_back(*next);
  }
  news.up_to = next == kept_.end() ? up_to_ : news.changes.back()->position;
  return news;
}

}  // namespace writ
