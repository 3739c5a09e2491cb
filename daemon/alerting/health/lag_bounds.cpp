#include "daemon/alerting/health/lag_bounds.hpp"

#include <algorithm>

#include "daemon/alerting/health/survey.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// Seconds. A new probe soon measures a shorter lag again.
constexpr double kShortestKept = 10;
/// The distance between two marks, as a part of the lag.
constexpr double kMarkSpacing = 0.125;
constexpr std::size_t kMaxBounds = 256;

using ReplicaKey = std::pair<std::string_view, std::string_view>;

/// The latest positions of a round.
struct Positions {
  std::map<ReplicaKey, const ReplicaPosition*> members;
  std::map<ReplicaKey, std::uint64_t> leaders;  ///< by scope and lineage

  explicit Positions(const Facts& facts) {
    for (const auto& position : facts.positions) {
      if (position.lineage.empty()) continue;
      auto& known = members[{position.scope, position.member}];
      if (known == nullptr || position.reported_by == position.member) known = &position;
      if (position.role == Role::leader) leaders[{position.scope, position.lineage}] = position.position;
    }
  }
};

/// Returns the lag that the marks prove.
double follow_replica(LagBound& bound, const ReplicaPosition& replica, std::optional<std::uint64_t> leader,
                      double measured, double elapsed) {
  // The marks say nothing about another log, or about a replica that was restored from a backup.
  if (bound.lineage != replica.lineage || replica.position < bound.position) bound = {};
  bound.lineage = replica.lineage;
  bound.position = replica.position;
  auto& marks = bound.marks;
  std::erase_if(marks, [&](const LagBound::Mark& mark) { return mark.position <= replica.position; });
  // Without a leader, the lag does not grow.
  for (auto& mark : marks) mark.age += leader ? elapsed : 0;

  const double lag = marks.empty() ? measured : std::max(measured, marks.front().age);
  if (marks.empty() || marks.front().position != replica.position + 1)
    marks.insert(marks.begin(), {.position = replica.position + 1});
  marks.front().age = lag;
  if (leader > marks.back().position && marks.back().age >= lag * kMarkSpacing &&
      marks.size() < LagBound::kMaxMarks)
    marks.push_back({.position = *leader, .age = -seconds(replica.delay.value_or(Nanoseconds{}))});
  return lag;
}

}  // namespace

RoundPtr continue_lag(LagBounds& bounds, const RoundPtr& round, double elapsed) {
  for (auto& [key, bound] : bounds) bound.is_resumed |= round->number == 1;
  const Survey survey(*round);
  if (bounds.empty() &&
      survey.select(metric::kReplicationLagSeconds, [](double lag) { return lag >= kShortestKept; }).empty())
    return round;

  const Positions positions(*round->facts);
  std::erase_if(bounds, [&](const auto& entry) {
    const auto found = positions.members.find(entry.first);
    if (found != positions.members.end()) return found->second->role == Role::leader;
    return round->success && round->facts->unanswered.empty();
  });
  std::set<ReplicaKey> inexact;
  for (const auto* sample : survey.select(metric::kReplicationLagIsLowerBound, is_positive))
    inexact.emplace(label(sample, "scope"), label(sample, "member"));

  std::shared_ptr<Round> raised;
  for (const auto* sample : survey.select(metric::kReplicationLagSeconds)) {
    const LagBounds::key_type key(label(sample, "scope"), label(sample, "member"));
    const auto found = positions.members.find(key);
    if (found == positions.members.end() || (bounds.size() >= kMaxBounds && !bounds.contains(key))) continue;
    const auto& replica = *found->second;
    const auto leader = positions.leaders.find({replica.scope, replica.lineage});
    auto& bound = bounds[key];
    // An exact measurement outranks the marks.
    if (!inexact.contains(key)) bound.is_resumed = false;
    const double lag = follow_replica(
        bound, replica, leader == positions.leaders.end() ? std::nullopt : std::optional(leader->second),
        sample->value, elapsed);
    if (bound.is_resumed && lag > sample->value) {
      if (!raised) raised = std::make_shared<Round>(*round);
      raised->samples[static_cast<std::size_t>(sample - round->samples.data())].value = lag;
    } else if (sample->value < kShortestKept) {
      bounds.erase(key);
    } else {
      for (auto& mark : bound.marks) mark.age = std::min(mark.age, sample->value);
    }
  }
  return raised ? raised : round;
}

}  // namespace qw::health
