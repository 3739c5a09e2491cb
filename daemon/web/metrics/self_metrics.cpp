#include "daemon/web/metrics/self_metrics.hpp"

#include <fmt/format.h>
#include <prometheus/histogram.h>

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <utility>

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/registry.h>
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/version.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/probe_counters.hpp"
#include "daemon/web/metrics/daemon_snapshot.hpp"
#include "daemon/web/metrics/process_metrics.hpp"

namespace qw::exporting {
namespace {

using enum MetricType;

constexpr MetricFamily kBuildInfo{
    "quorumwatch_build_info", gauge,
    "Always 1. The labels give the version, revision and compiler of the build.",
    "version revision compiler"};
constexpr MetricFamily kConfigSuccessful{"quorumwatch_config_last_reload_successful", gauge,
                                         "Whether the last attempt to load the configuration succeeded.", ""};
constexpr MetricFamily kConfigError{
    "quorumwatch_config_last_reload_error_info", gauge,
    "Always 1. The label gives the error of the last reload. Absent if it succeeded.", "reason"};
constexpr MetricFamily kConfigTimestamp{"quorumwatch_config_last_reload_success_timestamp_seconds", gauge,
                                        "Unix time of the last successful configuration load.", ""};
constexpr MetricFamily kTaskFailures{"quorumwatch_coroutine_failures_total", counter,
                                     "Tasks terminated by an unhandled exception. Each one is a bug.", ""};
constexpr MetricFamily kLoopLag{
    "quorumwatch_event_loop_lag_seconds", histogram,
    "Delay of an event loop timer, which shows how long the event loop was blocked.", ""};
constexpr MetricFamily kDuration{"quorumwatch_probe_duration_seconds", gauge,
                                 "Duration of the last probe round.", "system target"};
constexpr MetricFamily kLastSuccess{
    "quorumwatch_probe_last_success_timestamp_seconds", gauge,
    "Unix time at which the last successful probe round started. Absent before the first one.",
    "system target"};
constexpr MetricFamily kMissed{"quorumwatch_probe_rounds_missed_total", counter,
                               "Probe rounds skipped because the previous one was still running, or "
                               "discarded because they timed out while the daemon was delayed.",
                               "system target"};
constexpr MetricFamily kLateness{"quorumwatch_probe_start_lateness_seconds", histogram,
                                 "Delay between the scheduled and actual start of a probe round.", ""};
constexpr MetricFamily kLastJump{
    "quorumwatch_wall_clock_last_jump_seconds", gauge,
    "Size of the last step of the local wall clock. Absent before the first step.", ""};
constexpr MetricFamily kJumps{"quorumwatch_wall_clock_jumps_total", counter,
                              "Steps of the local wall clock relative to the monotonic clock.", ""};

constexpr std::array kFamilies{kBuildInfo,
                               kConfigSuccessful,
                               kConfigError,
                               kConfigTimestamp,
                               kTaskFailures,
                               kLoopLag,
                               kDuration,
                               kLastSuccess,
                               kMissed,
                               kLateness,
                               kLastJump,
                               kJumps,
                               kProbeMembersUnanswered,
                               kProbeRoundFailures,
                               kProbeRounds};

using GaugeFamily = prometheus::Family<prometheus::Gauge>;
using CounterFamily = prometheus::Family<prometheus::Counter>;

GaugeFamily& add_gauge(prometheus::Registry& registry, const MetricFamily& family) {
  return prometheus::BuildGauge()
      .Name(std::string(family.name))
      .Help(std::string(family.help))
      .Register(registry);
}

CounterFamily& add_counter(prometheus::Registry& registry, const MetricFamily& family) {
  return prometheus::BuildCounter()
      .Name(std::string(family.name))
      .Help(std::string(family.help))
      .Register(registry);
}

/// From 100 us, what a quiet machine shows, to 10 s, after which the watchdog has ended us.
prometheus::Histogram& add_lateness(prometheus::Registry& registry, const MetricFamily& family) {
  const prometheus::Histogram::BucketBoundaries bounds{
      0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};
  return prometheus::BuildHistogram()
      .Name(std::string(family.name))
      .Help(std::string(family.help))
      .Register(registry)
      .Add({}, bounds);
}

void add_target_labels(const std::map<TargetId, Labels>& labels, prometheus::ClientMetric& metric) {
  TargetId id;
  for (const auto& label : metric.label) {
    if (label.name == "system") id.system = label.value;
    if (label.name == "target") id.name = label.value;
  }
  const auto found = labels.find(id);
  if (found == labels.end()) return;
  for (const auto& [name, value] : found->second) metric.label.push_back({name, value});
  std::ranges::sort(metric.label, {}, &prometheus::ClientMetric::Label::name);
}

std::string compiler() {
#ifdef __clang__
  return fmt::format("clang {}.{}.{}", __clang_major__, __clang_minor__, __clang_patchlevel__);
#else
  return fmt::format("gcc {}.{}.{}", __GNUC__, __GNUC_MINOR__, __GNUC_PATCHLEVEL__);
#endif
}

}  // namespace

struct SelfMetrics::Impl {
  /// The series of one target, so that they can be taken away together with it.
  struct Target {
    prometheus::Labels labels;
    std::map<ErrorKind, prometheus::Counter*> failures;
    std::map<ErrorKind, prometheus::Counter*> unanswered;
    prometheus::Counter* missed = nullptr;
    prometheus::Counter* rounds = nullptr;
    prometheus::Gauge* duration = nullptr;
    prometheus::Gauge* last_success = nullptr;
  };

  explicit Impl(const Clock& clock) : start_time(process_start_time(clock)) {
    add_gauge(registry, kBuildInfo)
        .Add({{"version", std::string(version())},
              {"revision", std::string(revision())},
              {"compiler", compiler()}})
        .Set(1);
  }

  Target& target(const TargetId& id) {
    const auto [found, is_new] = targets_by_id.try_emplace(id);
    auto& target = found->second;
    if (is_new) {
      target.labels = {{"system", id.system}, {"target", id.name}};
      target.rounds = &rounds.Add(target.labels);
      target.missed = &missed.Add(target.labels);
    }
    return target;
  }

  static void count(CounterFamily& family, const Target& target,
                    std::map<ErrorKind, prometheus::Counter*>& counters, ErrorKind kind) {
    auto& counter = counters[kind];
    if (counter == nullptr) {
      auto labels = target.labels;
      labels.emplace("reason", name(kind));
      counter = &family.Add(labels);
    }
    counter->Increment();
  }

  double start_time;
  prometheus::Registry registry;
  // In order of the class's setters; each family is registered once and lives as long as the registry.
  prometheus::Histogram& lateness = add_lateness(registry, kLateness);
  CounterFamily& missed = add_counter(registry, kMissed);
  CounterFamily& rounds = add_counter(registry, kProbeRounds);
  CounterFamily& failures = add_counter(registry, kProbeRoundFailures);
  CounterFamily& unanswered = add_counter(registry, kProbeMembersUnanswered);
  GaugeFamily& durations = add_gauge(registry, kDuration);
  GaugeFamily& last_successes = add_gauge(registry, kLastSuccess);
  prometheus::Histogram& loop_lag = add_lateness(registry, kLoopLag);
  prometheus::Counter& jumps = add_counter(registry, kJumps).Add({});
  GaugeFamily& last_jump = add_gauge(registry, kLastJump);
  prometheus::Counter& task_failures = add_counter(registry, kTaskFailures).Add({});
  GaugeFamily& config_successful = add_gauge(registry, kConfigSuccessful);
  GaugeFamily& config_errors = add_gauge(registry, kConfigError);
  prometheus::Gauge* config_error = nullptr;
  GaugeFamily& config_timestamp = add_gauge(registry, kConfigTimestamp);
  std::map<TargetId, Target> targets_by_id;
  std::mutex shared_mutex;  ///< guards the next two
  std::shared_ptr<const DaemonSnapshot> snapshot = std::make_shared<DaemonSnapshot>();
  std::shared_ptr<const std::map<TargetId, Labels>> target_labels;  ///< null if no target has labels
  std::mutex left_mutex;
  std::optional<Collected> left;
};

SelfMetrics::SelfMetrics(const Clock& clock) : impl_(std::make_unique<Impl>(clock)) {}
SelfMetrics::~SelfMetrics() = default;

double SelfMetrics::start_time() const {
  return impl_->start_time;
}

void SelfMetrics::probe_started(Nanoseconds late) {
  impl_->lateness.Observe(seconds(late));
}

void SelfMetrics::rounds_missed(const TargetId& id, std::uint64_t rounds) {
  impl_->target(id).missed->Increment(static_cast<double>(rounds));
}

void SelfMetrics::round_finished(const Round& round) {
  auto& target = impl_->target(round.target);
  target.rounds->Increment();
  if (target.duration == nullptr) target.duration = &impl_->durations.Add(target.labels);
  target.duration->Set(seconds(round.finished - round.started));
  for (const auto& member : round.facts->unanswered) {
    Impl::count(impl_->unanswered, target, target.unanswered, member.error.kind());
  }
  if (!round.success) {
    Impl::count(impl_->failures, target, target.failures, main_reason(round));
    return;
  }
  if (target.last_success == nullptr) target.last_success = &impl_->last_successes.Add(target.labels);
  target.last_success->Set(seconds(round.at));
}

void SelfMetrics::target_removed(const TargetId& id) {
  const auto found = impl_->targets_by_id.find(id);
  if (found == impl_->targets_by_id.end()) return;
  const auto& target = found->second;
  impl_->rounds.Remove(target.rounds);
  impl_->missed.Remove(target.missed);
  if (target.duration != nullptr) impl_->durations.Remove(target.duration);
  if (target.last_success != nullptr) impl_->last_successes.Remove(target.last_success);
  for (const auto& [kind, counter] : target.failures) impl_->failures.Remove(counter);
  for (const auto& [kind, counter] : target.unanswered) impl_->unanswered.Remove(counter);
  impl_->targets_by_id.erase(found);
}

void SelfMetrics::set_target_labels(std::map<TargetId, Labels> labels) {
  auto shared = labels.empty() ? nullptr : std::make_shared<const decltype(labels)>(std::move(labels));
  const std::lock_guard lock(impl_->shared_mutex);
  impl_->target_labels = std::move(shared);
}

void SelfMetrics::loop_lag(Nanoseconds lag) {
  impl_->loop_lag.Observe(seconds(lag));
}

void SelfMetrics::wall_clock_jumped(Nanoseconds by) {
  impl_->jumps.Increment();
  impl_->last_jump.Add({}).Set(seconds(by));
}

void SelfMetrics::task_failed(std::string_view) {
  impl_->task_failures.Increment();
}

void SelfMetrics::config_reloaded(bool successful, WallTime at, std::string_view error) {
  constexpr std::size_t kMaxErrorBytes = 400;
  if (auto* previous = std::exchange(impl_->config_error, nullptr)) impl_->config_errors.Remove(previous);
  if (!error.empty())
    impl_->config_error = &impl_->config_errors.Add({{"reason", shorten(error, kMaxErrorBytes)}}, 1.0);
  impl_->config_successful.Add({}).Set(successful ? 1 : 0);
  if (successful) impl_->config_timestamp.Add({}).Set(seconds(at));
}

void SelfMetrics::set_snapshot(DaemonSnapshot snapshot) {
  auto shared = std::make_shared<const DaemonSnapshot>(std::move(snapshot));
  const std::lock_guard lock(impl_->shared_mutex);
  impl_->snapshot.swap(shared);
}

std::vector<prometheus::MetricFamily> SelfMetrics::collect() const {
  auto families = impl_->registry.Collect();
  std::unique_lock lock(impl_->shared_mutex);
  const auto labels = impl_->target_labels;
  const auto snapshot = impl_->snapshot;
  lock.unlock();

  FamilyList current;
  collect_snapshot(*snapshot, current);
  collect_process_metrics(impl_->start_time, current);
  current.move_to(families);
  if (labels) {
    for (auto& family : families) {
      for (auto& metric : family.metric) add_target_labels(*labels, metric);
    }
  }
  return families;
}

void SelfMetrics::leave(Collected collected) {
  std::optional<Collected> older = std::move(collected);
  const std::lock_guard lock(impl_->left_mutex);
  impl_->left.swap(older);  // which is freed after the lock
}

SelfMetrics::Collected SelfMetrics::collect_since(SteadyTime after, SteadyTime now) {
  std::unique_lock lock(impl_->left_mutex);
  auto left = std::exchange(impl_->left, std::nullopt);
  lock.unlock();
  if (left && left->at > after) return std::move(*left);
  return {.at = now, .families = collect()};
}

std::vector<MetricFamily> SelfMetrics::families() {
  std::vector<MetricFamily> all(kFamilies.begin(), kFamilies.end());
  for (const auto more : {process_families(), snapshot_families()})
    all.insert(all.end(), more.begin(), more.end());
  std::ranges::sort(all, {}, &MetricFamily::name);
  return all;
}

}  // namespace qw::exporting
