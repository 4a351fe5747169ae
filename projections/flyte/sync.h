#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "projections/flyte/source.h"
#include "projections/flyte/table.h"
#include "writ/guard/v1/guard.pb.h"

namespace writ {

/// Writes the log into Flyte's table, on the server that holds the lease. Each step is one
/// transaction there, so Flyte never sees part of a change set. Discard it after any exception.
class MirrorSync {
 public:
  MirrorSync(MirrorSource& source, FlyteTable& table, MirrorState state);

  /// The position that the table reflects.
  Position position() const { return cursor_.position; }
  /// Whether `state` is what this object last stored.
  bool matches(const MirrorState& state) const;

  /// Writes every row as of the head, which completes an import, a detach or a restore.
  void rewrite();

  enum class Written { kNothing, kOneRow, kRows };
  /// Applies new events and expired exceptions. The cursor is stored only together with rows.
  Written advance();
  void store_cursor();

  struct Repairs {
    std::size_t rows = 0;
    std::string example = {};  ///< A key; may be "".
  };
  /// Repairs the first page of `range` and removes it from the range. False after the last page.
  bool reconcile(ScopeRange& range, Repairs& repairs);

 private:
  using RowSink = std::function<void(const std::vector<MirroredRow>&)>;

  void render(const std::vector<std::string>& keys, const RowSink& sink);
  bool write_page(ScopeRange& range, Repairs& repairs);
  void write_range(ScopeRange range);
  void commit(const std::string& phase);
  bool track(const std::string& key, const guard::v1::Guard& guard);
  void add_expired(MirrorSource::Changes& changes);
  bool changes_locked_setting(const std::string& key, Position before);

  MirrorSource& source_;
  FlyteTable& table_;
  MirrorState stored_;
  MirrorCursor cursor_;
  Timestamp now_ = {};          // at which exceptions are judged
  Timestamp next_expiry_ = {};  // at first in the past, so that all guards are read
  /// Settings with an exception, or a lock above project level. Only through these do rows depend
  /// on ancestors.
  std::set<std::string, std::less<>> locked_;
};

}  // namespace writ
