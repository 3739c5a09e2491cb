#pragma once
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/promql/gathered.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/alerting/rules/rule_group.hpp"
#include "daemon/core/async/task.hpp"
#include "daemon/core/base/time.hpp"

namespace qw {

/// Takes what rules ask for out of the store: on the loop, but in pieces, between which others get their
/// turn. All rules of one cycle see the store as it was when the cycle began, and what several of them select
/// is taken once. If cycles overlap, each rule sees the store as it was when the latest of them began.
class RuleData {
 public:
  RuleData(asio::any_io_executor executor, const Clock& clock, store::Store& store, promql::StoreIndex& index,
           Nanoseconds line)
      : executor_(std::move(executor)), clock_(clock), store_(store), index_(index), line_(line) {}

  /// A cycle begins. Returns what was remembered of the one before, as letting go of that takes a while.
  std::shared_ptr<const void> begin();
  /// The answers to `asks`, with what the group has written in this cycle on top.
  /// Returns false if `options.expired` has ended it.
  Task<bool> gather(const rules::ActiveGroup& group, std::vector<promql::Ask> asks,
                    const promql::Options& options, promql::Gathered& into);
  /// Gives the loop back when it was held for long enough.
  Task<void> breathe();
  /// That are remembered of this cycle.
  std::size_t points() const { return points_; }
  /// Others have just had their turn.
  void rested() { slice_ = clock_.steady(); }

 private:
  void remember(std::string key, const promql::Source::Selection& selection);

  asio::any_io_executor executor_;
  const Clock& clock_;
  store::Store& store_;
  promql::StoreIndex& index_;
  Nanoseconds line_;
  SteadyTime slice_;
  std::uint64_t cycles_ = 0;
  using Taken = std::unordered_map<std::string, promql::Source::Selection>;
  Taken taken_;
  std::size_t points_ = 0;  ///< in `taken_`
};

}  // namespace qw
