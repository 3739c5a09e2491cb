#include "tests/simulator/checks/expected_consumers.hpp"

#include <algorithm>

namespace qw::sim {
namespace {

constexpr int kHour = 3600;

/// By how much the probes can misjudge the length of a period.
int sampling_error(const Run& run, Index cluster) {
  return 2 * run.scenario.clusters[cluster].interval;
}

/// Whether every daemon keeps its signals, and sees the consumer.
bool is_watched(const Moment& moment, Index cluster, Index consumer) {
  return std::ranges::all_of(moment.daemons, [&](const Moment::Daemon& daemon) {
    return daemon.is_running && !daemon.has_changed && daemon.sights[cluster].is_complete &&
           daemon.sights[cluster].decidable.has(Harm::stuck_consumer, consumer);
  });
}

/// The end of the first hour that has some progress, and no backlog that waited for 15 minutes.
int first_possible_hour(const std::vector<Activity>& activities, int error) {
  int at = 0, waited = 0, since = 0, progressed = -1;
  for (const auto& activity : activities) {
    waited = activity.is_waiting ? waited + 1 : 0;
    if (waited > kWaitWithoutProgress + error) since = at;
    if (activity.has_progressed) progressed = at;
    if (at - since >= kHour - error && progressed >= since) return at;
    ++at;
  }
  return kNever;
}

}  // namespace

Expected when_expected(const Run& run, Index cluster, Index consumer) {
  const auto plan = run.scenario.clusters[cluster].consumers()[consumer];
  if (plan.is_declared()) return {.possibly = 0, .certainly = 0, .connected = 0};
  if (plan.client == Client::list) return {.possibly = 0, .certainly = 0};

  const auto& activities = run.activities[cluster][consumer];
  const int error = sampling_error(run, cluster);
  // The daemon may look at the last hour only once a minute.
  const int hour = kHour + error + 60, quarter = kWaitWithoutProgress - error;
  Expected out{.possibly = first_possible_hour(activities, error)};
  int at = 0, waited = 0, progressed = -kHour;
  int watched_since = 0, connected_since = 0, regular_since = 0;
  for (const auto& activity : activities) {
    waited = activity.is_waiting ? waited + 1 : 0;
    if (waited >= quarter || !is_watched(run.at(at), cluster, consumer)) watched_since = at;
    if (!activity.is_connected) connected_since = at;
    if (at - progressed >= quarter) regular_since = at;
    if (activity.has_progressed) progressed = at;

    if (at - std::max(watched_since, connected_since) >= hour && at - progressed < kHour - error) {
      out.connected = at;
      out.certainly = std::min(out.certainly, at);
      break;
    }
    // The progress must span the hour, because a job that runs for less than an hour needs no window.
    if (activity.has_progressed && at - std::max(watched_since, regular_since) >= hour)
      out.certainly = std::min(out.certainly, at);
    ++at;
  }
  return out;
}

bool is_overdue(const Run& run, Index cluster, Index consumer, int at) {
  const auto plan = run.scenario.clusters[cluster].consumers()[consumer];
  const auto& activities = run.activities[cluster][consumer];
  const int interval = run.scenario.clusters[cluster].interval;
  int waited = 0, absent = 0, connected = interval;
  const auto is_stuck = [](const Activity& activity) {
    return activity.is_waiting || activity.is_single_step;
  };
  for (auto second = static_cast<Index>(at) + 1; second-- > 0 && is_stuck(activities[second]); ++waited) {
    // A member that lives for less than an interval may fall between two probes.
    connected = activities[second].has_left ? 0 : connected + 1;
    absent += connected < interval ? 1 : 0;
  }
  const int error = sampling_error(run, cluster);
  return waited + error >= std::max(kWaitWithoutProgress, plan.window) ||
         absent + error >= std::max(kWaitWithoutMembers, plan.window);
}

}  // namespace qw::sim
