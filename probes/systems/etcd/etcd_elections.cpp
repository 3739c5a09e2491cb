#include "probes/systems/etcd/etcd_elections.hpp"

#include <algorithm>
#include <utility>

namespace qw::probes {
namespace {

/// etcd updates the round-trip times to its peers this often.
constexpr Nanoseconds kMetricsInterval = std::chrono::seconds(30);
/// etcd counts a sync only when it has finished.
constexpr Nanoseconds kSyncsReadAfterElection = std::chrono::seconds(8);

}  // namespace

bool EtcdElections::wants_metrics(std::size_t index, const wire::EtcdVars& vars, SteadyTime now) {
  auto& member = members_[index];
  // A member that is cut off may raise its term for ever.
  if (vars.lead != 0) {
    const auto before = std::exchange(member.term, vars.term);
    if (before != 0 && before != vars.term) member.reads_until = now + kSyncsReadAfterElection;
  }
  return now >= member.next_read || now < member.reads_until;
}

/// A leader that is shutting down transfers its role, and still acknowledges its successor's first entry.
/// A leader that has crashed acknowledges nothing.
bool EtcdElections::was_handed_over(const wire::EtcdVars& leader, const Facts& facts) const {
  const auto progress = std::ranges::find(leader.progress, last_.id, &wire::EtcdProgress::id);
  const auto failure = std::ranges::find(facts.unanswered, last_.name, &Unanswered::member);
  return leader.term == last_.term + 1 && progress != leader.progress.end() && progress->match > 0 &&
         failure != facts.unanswered.end() && failure->error.step() == ErrorStep::connect;
}

void EtcdElections::add_facts(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster, Facts& into) {
  for (const auto& answer : answers) {
    auto& member = members_[answer.index];
    if (answer.slow_syncs) member.next_read = answer.asked.received + kMetricsInterval;
    const auto claim = std::ranges::find(into.claims, cluster.name(answer.index), &LeadershipClaim::member);
    const auto& vars = answer.vars.value;
    if (claim == into.claims.end() || !vars) continue;
    if (claim->claim == Claim::leader) {
      if (was_handed_over(*vars, into)) claim->elected = ReportedCause::planned;
      last_ = {.name = claim->member, .id = vars->id, .term = vars->term};
    }

    if (!answer.slow_syncs || answer.slow_syncs->empty()) continue;
    const auto before = std::exchange(member.slow_syncs, *answer.slow_syncs);
    for (const auto& [duration, count] : member.slow_syncs) {
      if (before.contains(duration) && count > before.at(duration)) claim->slow_sync = duration;
    }
  }
}

}  // namespace qw::probes
