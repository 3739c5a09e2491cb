#include "daemon/alerting/health/lag_bounds.hpp"

#include <algorithm>

#include "daemon/alerting/health/consumer_bounds.hpp"
#include "daemon/alerting/health/survey.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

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

RoundPtr continue_replica_lag(std::map<LagBounds::Replica, LagBound>& bounds, const RoundPtr& round,
                              double elapsed) {
  const Survey survey(*round);
  if (bounds.empty() &&
      survey.select(metric::kReplicationLagSeconds, [](double lag) { return lag >= LagBound::kShortestKept; })
          .empty())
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
    const LagBounds::Replica key(label(sample, "scope"), label(sample, "member"));
    const auto found = positions.members.find(key);
    if (found == positions.members.end() || (bounds.size() >= kMaxBounds && !bounds.contains(key))) continue;
    const auto& replica = *found->second;
    const auto leader = positions.leaders.find({replica.scope, replica.lineage});
    auto& bound = bounds[key];
    // An exact measurement outranks the marks.
    if (!inexact.contains(key)) bound.is_resumed = false;
    LagBound::Progress progress{.lineage = replica.lineage,
                                .position = replica.position,
                                .delay = seconds(replica.delay.value_or(Nanoseconds{}))};
    if (leader != positions.leaders.end()) progress.end = leader->second;
    // Without a leader, the lag does not grow.
    const double lag = bound.follow(progress, sample->value, progress.end ? elapsed : 0);
    if (bound.is_resumed && lag > sample->value) {
      if (!raised) raised = std::make_shared<Round>(*round);
      raised->samples[static_cast<std::size_t>(sample - round->samples.data())].value = lag;
    } else if (sample->value < LagBound::kShortestKept) {
      bounds.erase(key);
    } else {
      bound.limit_to(sample->value);
    }
  }
  return raised ? raised : round;
}

}  // namespace

double LagBound::follow(const Progress& progress, double measured, double elapsed) {
  // The marks say nothing about another log, or about a reader that was restored or rewound.
  if (lineage != progress.lineage || progress.position < position) *this = {};
  lineage = progress.lineage;
  position = progress.position;
  std::erase_if(marks, [this](const Mark& mark) { return mark.position <= position; });
  for (auto& mark : marks) mark.age += elapsed;

  const double lag = marks.empty() ? measured : std::max(measured, marks.front().age);
  if (marks.empty() || marks.front().position != position + 1)
    marks.insert(marks.begin(), {.position = position + 1});
  marks.front().age = lag;
  const auto end = progress.end.value_or(0);
  if (end > marks.back().position && marks.back().age >= lag * kMarkSpacing && marks.size() < kMaxMarks)
    marks.push_back({.position = end, .age = -progress.delay});
  return lag;
}

void LagBound::limit_to(double measured) {
  for (auto& mark : marks) mark.age = std::min(mark.age, measured);
}

RoundPtr continue_lag(LagBounds& bounds, const RoundPtr& round, double elapsed) {
  if (round->number == 1) {
    for (auto& [key, bound] : bounds.replicas) bound.is_resumed = true;
    for (auto& [key, bound] : bounds.consumers) bound.is_resumed = true;
  }
  return continue_consumer_lag(bounds, continue_replica_lag(bounds.replicas, round, elapsed), elapsed);
}

}  // namespace qw::health
