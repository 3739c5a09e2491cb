#include "daemon/causes/finder.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/base/text.hpp"
#include "daemon/causes/diagnoses.hpp"

namespace qw::causes {
namespace {

using std::chrono::microseconds;

/// A search visits every member, so the pause between two searches grows with their number. This bounds the
/// CPU time at any size.
constexpr Nanoseconds kPauseAfterChange = microseconds(500);
constexpr Nanoseconds kPauseWhenUnhealthy = microseconds(5000);
constexpr Nanoseconds kLongestPause = std::chrono::seconds(5);
/// Renews the series well within the lookback of a query.
constexpr Nanoseconds kPauseWhenHealthy = std::chrono::minutes(1);
/// A target that has missed its rounds for so long, or was removed from a recording, is no evidence.
constexpr Nanoseconds kOverdue = std::chrono::minutes(5);
/// Beyond this, symptoms alert by themselves.
constexpr std::size_t kMostCauses = 100;
constexpr std::size_t kMostObservations = 10;
constexpr std::size_t kLongestSentence = 400;

using States = std::map<TargetId, TargetState>;

/// A symptom of a whole target is explained only if the problems of all its members are.
void mark_whole_targets(const States& targets, Causes& causes) {
  std::map<TargetId, std::set<std::string_view>> explained;
  for (const auto& cause : causes) {
    if (cause.kind == Kind::clock_skewed) continue;
    for (const auto& affected : cause.affected) {
      explained[affected.target].insert(affected.members.begin(), affected.members.end());
      explained[affected.target].insert(affected.dependents.begin(), affected.dependents.end());
    }
  }
  for (auto& cause : causes) {
    if (cause.kind == Kind::clock_skewed || cause.kind == Kind::monitor_isolated) continue;
    for (auto& affected : cause.affected) {
      const auto& names = explained[affected.target];
      affected.whole = (affected.whole || cause.kind != Kind::bad_path) &&
                       std::ranges::all_of(targets.at(affected.target).members, [&](const MemberState& one) {
                         return !one.has_problem() || names.contains(one.name);
                       });
    }
  }
}

Causes diagnose(const States& targets, const Causes& before, SteadyTime now, bool single_round) {
  std::vector<const TargetState*> current;
  for (const auto& [id, target] : targets) {
    if (now - target.started <= kOverdue + (target.started - target.previous_started))
      current.push_back(&target);
  }
  const Hosts hosts(std::move(current), before, now, single_round);
  Causes found;
  for (auto* find : {find_isolated_monitor, find_unreachable_hosts, find_partitioned_hosts, find_bad_paths,
                     find_unresponsive_processes, find_skewed_clocks})
    find(hosts, found);
  std::ranges::sort(found, {}, [](const Cause& one) { return std::tie(one.kind, one.host, one.member); });
  if (found.size() > kMostCauses) found.resize(kMostCauses);
  for (auto& cause : found) {
    if (const auto* known = hosts.found_before(cause.kind, cause.host, cause.member))
      cause.since = known->since;
    if (cause.evidence.size() > kMostObservations) cause.evidence.resize(kMostObservations);
    cause.summary = sanitize(cause.summary, kLongestSentence);
    for (auto& observation : cause.evidence) observation = sanitize(observation, kLongestSentence);
  }
  mark_whole_targets(targets, found);
  return found;
}

}  // namespace

void Finder::set_explain(bool explain) {
  state_changed_ = state_changed_ || explain != explain_;
  explain_ = explain;
}

Finder::Update Finder::on_round(const Round& round) {
  now_ = std::max(now_, round.finished);
  auto& target = targets_[round.target];
  state_changed_ = target.update(round) || state_changed_;
  const auto members = static_cast<std::int64_t>(members_);
  const auto pause = state_changed_ ? std::min(kPauseAfterChange * members, kLongestPause)
                     : has_problem_ ? std::min(kPauseWhenUnhealthy * members, kLongestPause)
                                    : kPauseWhenHealthy;
  return now_ - searched_ >= pause ? search() : Update();
}

Finder::Update Finder::forget(const TargetId& target) {
  return targets_.erase(target) > 0 && has_problem_ ? search() : Update();
}

Finder::Update Finder::search() {
  searched_ = now_;
  state_changed_ = has_problem_ = false;
  members_ = 0;
  for (const auto& [id, target] : targets_) {
    members_ += target.members.size();
    has_problem_ = has_problem_ || target.has_problem();
  }
  auto found = has_problem_ ? diagnose(targets_, causes_, now_, /*single_round=*/false) : Causes();
  const bool changed = found != causes_;
  causes_ = std::move(found);
  Update out{.changed = changed, .series = series_.update(causes_, targets_, explain_, now_)};
  has_problem_ = has_problem_ || series_.lingers();
  return out;
}

Causes find_in(std::span<const Round> rounds) {
  States targets;
  SteadyTime now;
  for (const auto& round : rounds) {
    targets[round.target].update(round);
    now = std::max(now, round.finished);
  }
  return diagnose(targets, {}, now, /*single_round=*/true);
}

}  // namespace qw::causes
