#include "probes/signals/consumers/consumer_status.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

// A commit that is late by less is only late.
Nanoseconds patience(const ConsumerEvidence& e) {
  return std::min(e.window, e.usual_gap * 3 / 2 + e.interval);
}

// A job that commits at its end runs each hour, and checkpoints are closer than that.
constexpr Nanoseconds kLongestPause = std::chrono::minutes(90);

// Between two commits the lag grows although all is read; beyond this it is more than that.
Nanoseconds usual_lag(const ConsumerEvidence& e) {
  return e.usual_gap * 5 / 4 + e.interval * 3 / 2;
}

ConsumerStatus judge_abandoned(const ConsumerEvidence& e) {
  using enum ConsumerStatus;
  // Nobody is called at night for what may be no message.
  return e.perhaps_nothing ? unknown : stopped;
}

// The first commit of an application may take longer than those to come.
ConsumerStatus judge_uncommitted(const ConsumerEvidence& e) {
  using enum ConsumerStatus;
  const bool stands = e.lag > 0 && e.frozen_looks >= 2 && e.frozen >= std::max(e.window, patience(e));
  return stands && e.has_members && !e.perhaps_nothing ? stalled : uncommitted;
}

ConsumerStatus judge_waiting(const ConsumerEvidence& e) {
  using enum ConsumerStatus;
  const bool a_mark = e.perhaps_nothing && e.lag == 1;
  const bool long_behind = e.lag_age >= e.window;
  if (!e.pace_known && e.lag_age < kLongestPause) return long_behind && !a_mark ? unknown : ok;
  if (e.looks < 2) {
    if (!long_behind || a_mark) return ok;
    return e.members_known && !e.has_members ? judge_abandoned(e) : unknown;
  }
  if (e.open_transaction && (!e.members_known || e.has_members)) return blocked;
  if (a_mark || (e.may_pause && !long_behind)) return ok;
  const bool deserted = e.members_known && (!e.has_members || !e.assigned);
  if (deserted) {
    // Without members somebody may commit all the same, at a pace of its own.
    const auto enough = e.commits_without_members ? std::max(e.window, e.usual_gap * 3 / 2 + e.interval)
                        : e.has_members           ? patience(e)
                                                  : Nanoseconds{};
    if (e.frozen_looks >= 1 && e.frozen >= enough) return judge_abandoned(e);
    if (!e.commits_without_members && !e.has_members) return ok;
  } else if (e.frozen < e.allowed_pause) {
    if (e.lag_age < e.allowed_pause) return ok;
  } else if (e.frozen_looks >= 2 && e.frozen >= patience(e)) {
    return stalled;
  }
  if (e.lag_age <= usual_lag(e)) return ok;
  if (e.growing_looks >= 2) return slow;
  return e.not_shrinking && e.lag_age > 2 * usual_lag(e) ? slow : ok;
}

}  // namespace

ConsumerStatus judge(const ConsumerEvidence& e) {
  using enum ConsumerStatus;
  if (e.leaderless) return e.committed ? leaderless : uncommitted;
  if (!e.end_known) return e.committed ? unknown : uncommitted;
  if (!e.committed) return judge_uncommitted(e);
  // Who had read the old topic to its end may commit that once more.
  if (e.beyond_end) return e.recreated ? recreated : truncated;
  if (e.lost) return lossy;
  if (e.rebalancing) return rebalancing;
  if (e.rewound) return rewound;
  return e.lag == 0 ? ok : judge_waiting(e);
}

}  // namespace qw::signals
