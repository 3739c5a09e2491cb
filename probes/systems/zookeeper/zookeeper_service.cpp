#include "probes/systems/zookeeper/zookeeper_service.hpp"

#include <utility>

namespace qw::probes {

/// The server reports no start time. Its counters also start again after an election, and a firewall can
/// also refuse a connection, so a restart takes both.
void ZookeeperEvidence::add_process(const LeadershipClaim& claim, const wire::ZookeeperState& state,
                                    Facts& into) {
  if (!state.received) return;
  const bool was_reset = *state.received <= std::exchange(received_, *state.received);
  if (std::exchange(was_refused_, false) && was_reset) ++restarts_;
  into.processes.push_back({.member = claim.member, .asked = claim.asked, .run = std::to_string(restarts_)});
}

/// A standalone server passes every request through its transaction log in order, so a stalled disk holds up
/// all of them. The replies also count those to four-letter words, so a few are no progress.
void ZookeeperEvidence::add_outstanding(const LeadershipClaim& claim, const wire::ZookeeperState& state,
                                        Facts& into) {
  constexpr std::uint64_t kRepliesToMonitors = 50;
  const auto before = std::exchange(last_, state);
  if (state.zxid != before.zxid || state.outstanding < before.outstanding ||
      state.sent - before.sent > kRepliesToMonitors)
    ++rounds_with_replies_;
  if (state.mode != wire::ZookeeperMode::standalone || state.keeper || state.outstanding == 0) return;
  into.pending_work.push_back({.member = claim.member,
                               .asked = claim.asked,
                               .essential = true,
                               .what = "requests wait for the transaction log",
                               .waiting = state.outstanding,
                               .progress = std::to_string(rounds_with_replies_),
                               .may_be_routine = true});
}

void ZookeeperEvidence::observe(const LeadershipClaim& claim, bool leads, const wire::ZookeeperState& state,
                                const wire::ZookeeperFollowers& counters, Facts& into) {
  add_process(claim, state, into);
  const std::uint64_t epoch = state.zxid >> 32U;
  // A new leader briefly reports an older epoch.
  const bool is_settled = std::exchange(led_epoch_, leads ? std::optional(epoch) : std::nullopt) == epoch;
  if (!leads) return;
  add_outstanding(claim, state, into);
  // A wiped ensemble starts in epoch 1 again, so there only the counter shows the difference.
  if (is_settled)
    into.histories.push_back(
        {.member = claim.member, .position = epoch > 1 ? state.zxid : state.zxid & 0xFFFF'FFFFU});

  if (!counters.proposals || !counters.commits) return;
  // A reconfiguration counts as a proposal but not as a commit, so only the zxid shows its end.
  const bool has_applied = std::exchange(zxid_, state.zxid) != state.zxid;
  // The counters include the abandoned proposals of earlier epochs.
  if (std::exchange(commits_, counters.commits) != counters.commits || has_applied || !is_settled)
    proposals_at_commit_ = *counters.proposals;
  if (*counters.proposals <= proposals_at_commit_) return;
  into.pending_work.push_back({.member = claim.member,
                               .asked = claim.asked,
                               .essential = true,
                               .what = "proposals wait for a commit",
                               .waiting = *counters.proposals - proposals_at_commit_,
                               .progress = std::to_string(*counters.commits)});
}

}  // namespace qw::probes
