#pragma once
#include <algorithm>
#include <memory>

#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/gauges.hpp"
#include "daemon/core/model/clock_profiles.hpp"

namespace qw::health {

/// Only needed while there are causes.
struct Members {
  std::set<std::string> all;
  Coverage coverage;
  std::set<std::string> faulty_disks;        ///< the hosts whose servers report one in this round
  std::set<std::string> down;                ///< they refuse connections, or are lost
  std::set<std::string> lost;                ///< their probes time out or have no route
  std::set<std::string> unverified_leaders;  ///< no write check shows that they can write
};

/// The state of one target, or of all causes.
struct Subject {
  std::shared_ptr<const Episodes> episodes = std::make_shared<const Episodes>();
  std::optional<Labels> labels;  ///< configured for the target; nothing before its first round
  TuningPtr tuning;
  std::optional<SteadyTime> updated;
  SteadyTime watched_since, published;
  SteadyTime last_failed;               ///< the end of the last round without any response
  std::uint64_t responding_rounds = 0;  ///< consecutive, since `watched_since`
  const ClockProfile* clock = &clock_profile({});
  SteadyTime blind_until = SteadyTime::min();
  Labels blinded_by;  ///< the labels of that cause's alert
  Memory memory;
  Members members;
  ConsumerHistories consumers;
  double since_listing = 0;     ///< seconds in which the cluster has responded since it listed the consumers
  double recent_elections = 0;  ///< in the last 15 minutes; only counted while there are causes
  Gauges gauges;

  /// Whether the cluster has responded for long enough that the signals would have found a lasting fault.
  bool has_history(SteadyTime now) const {
    constexpr std::uint64_t kWarmUpRounds = 3;
    return now - std::max(watched_since, last_failed) >= std::chrono::seconds(30) &&
           responding_rounds > kWarmUpRounds;
  }
};

using Subjects = std::map<TargetId, Subject>;  ///< the causes have the empty ID

template <class Test>
const Problem* find_problem(const Episodes& episodes, const Test& test) {
  for (const auto& [key, episode] : episodes) {
    const auto found = std::ranges::find_if(episode.problems, test);
    if (found != episode.problems.end()) return &*found;
  }
  return nullptr;
}

inline Labels with_team(Labels labels, const Subject& target) {
  for (const auto& [name, value] : target.labels.value_or(Labels())) {
    if (labels.get(name).empty()) labels.set(name, value);
  }
  return labels;
}

}  // namespace qw::health
