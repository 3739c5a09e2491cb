#pragma once
#include <prometheus/metric_family.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::exporting {

struct DaemonSnapshot;

/// The daemon's own metrics: events, counted in a prometheus-cpp Registry, and a snapshot of its components.
/// The loop calls the setters; collect() may run on a worker.
class SelfMetrics {
 public:
  explicit SelfMetrics(const Clock& clock);
  ~SelfMetrics();

  void probe_started(Nanoseconds late);                          ///< quorumwatch_probe_start_lateness_seconds
  void rounds_missed(const TargetId& id, std::uint64_t rounds);  ///< quorumwatch_probe_rounds_missed_total
  /// quorumwatch_probe_rounds_total, _round_failures_total{reason}, _members_unanswered_total{reason},
  /// _duration_seconds, _last_success_timestamp_seconds and so on, by target.
  void round_finished(const Round& round);
  void target_removed(const TargetId& id);
  /// collect() adds these labels to every series of the target, whichever part of the daemon registered it.
  void set_target_labels(std::map<TargetId, Labels> labels);
  void loop_lag(Nanoseconds lag);           ///< quorumwatch_event_loop_lag_seconds
  void wall_clock_jumped(Nanoseconds by);   ///< quorumwatch_wall_clock_jumps_total
  void task_failed(std::string_view task);  ///< quorumwatch_coroutine_failures_total
  /// quorumwatch_config_last_reload_{successful,success_timestamp_seconds,error_info}
  void config_reloaded(bool successful, WallTime at, std::string_view error = {});
  /// The statistics of the other components; collect() uses the latest.
  void set_snapshot(DaemonSnapshot snapshot);

  double start_time() const;  ///< process_start_time_seconds

  /// All families, process_* and build_info included, read from the system at the time of the call.
  std::vector<prometheus::MetricFamily> collect() const;
  struct Collected {
    SteadyTime at;
    std::vector<prometheus::MetricFamily> families;
  };
  /// Leaves what a scrape has collected to collect_since(). Safe on a worker.
  void leave(Collected collected);
  /// What a scrape has left, if that is newer than `after`; otherwise what collect() gives at `now`.
  Collected collect_since(SteadyTime after, SteadyTime now);
  /// name, type and help of each family, for the metric reference.
  static std::vector<MetricFamily> families();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw::exporting
