#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/pattern.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/metric.hpp"

/// What a team sets for a target: alert thresholds, labels, and overrides for some of its consumers.
namespace qw {

enum class QueueUse : std::uint8_t;  // queue_facts.hpp

/// To add one: a row in threshold_specs(), and a rule that falls back to the same default.
enum class Threshold : std::uint8_t {
  replication_lag,
  replication_lag_critical,
  consumer_lag,
  consumer_lag_critical,
  retention_margin,
  rebalances,
  no_leader,
  leader_stalled,
  slot_retained_bytes,
  stale_reads,
};
inline constexpr std::size_t kThresholds = 10;

struct ThresholdSpec {
  Threshold threshold;
  std::string_view key;    ///< in the configuration
  std::string_view alert;  ///< the shipped alert that uses it
  std::string_view doc;
  /// The metric that the threshold applies to. Each of its series gets a threshold series with equal labels.
  std::string_view metric;
  /// The threshold series. Without a name, the threshold replaces the value of `metric` instead.
  MetricFamily family;
  std::optional<double> fallback;  ///< what the shipped rule uses if the threshold is not set
  bool is_duration = true;         ///< in seconds; otherwise an integer
  bool per_consumer = false;
};
/// In the order of the enum.
std::span<const ThresholdSpec> threshold_specs();
const ThresholdSpec& spec_of(Threshold threshold);
/// The value of a critical lag threshold that switches its page off.
inline constexpr std::string_view kNeverThreshold = "never";
/// As it is written in the configuration.
std::string print_threshold(const ThresholdSpec& spec, double value);

struct LagThresholds {
  Threshold warning, critical;
};
inline constexpr std::array<LagThresholds, 2> kLagThresholds{
    {{Threshold::replication_lag, Threshold::replication_lag_critical},
     {Threshold::consumer_lag, Threshold::consumer_lag_critical}}};

/// Where a threshold is set, from the least to the most specific place.
enum class ThresholdLevel : std::uint8_t { built_in, defaults, target, consumer };

/// The thresholds that are set. The others have their defaults.
class Thresholds {
 public:
  std::optional<double>& operator[](Threshold which) { return values_[static_cast<std::size_t>(which)]; }
  const std::optional<double>& operator[](Threshold which) const {
    return values_[static_cast<std::size_t>(which)];
  }
  bool empty() const { return *this == Thresholds(); }
  /// The value that is set, or the default. Infinite if there is neither.
  double effective(Threshold which) const;
  /// These thresholds, which are set at `level`, on top of `parent`. A warning threshold above the inherited
  /// critical one raises that to twice the warning's, because lag that is declared acceptable must not page.
  Thresholds over(const Thresholds& parent, ThresholdLevel level) const;
  /// As it was passed to over().
  ThresholdLevel level_of(Threshold which) const { return levels_[static_cast<std::size_t>(which)]; }
  /// Whether over() has raised this critical threshold.
  bool is_raised(Threshold critical) const;
  /// These thresholds for a consumer with `purpose: work`, whose lag pages even if no level says when.
  Thresholds for_work(Nanoseconds window) const;
  /// Whether for_work() has supplied `consumer_lag_critical`.
  bool has_default_of_work() const { return has_default_of_work_; }
  bool operator==(const Thresholds&) const = default;

 private:
  std::array<std::optional<double>, kThresholds> values_;
  std::array<ThresholdLevel, kThresholds> levels_{};
  /// The critical thresholds before over() raised them. They apply again below a lower warning threshold.
  std::array<std::optional<double>, kLagThresholds.size()> unraised_;
  bool has_default_of_work_ = false;
};

/// One entry of `consumers`.
struct ConsumerTuning {
  std::optional<Pattern> match;  ///< the group, or the queue if the system has no groups
  std::optional<Pattern> topic;
  Thresholds thresholds;  ///< only those that the entry itself sets
  std::optional<Nanoseconds> window;
  Labels labels;
  std::optional<QueueUse> purpose = std::nullopt;
  bool holds_messages = false;  ///< consumers keep scheduled messages unacknowledged until they are due

  /// `topic_name` is empty for a series about the whole group.
  bool matches(std::string_view group, std::string_view topic_name) const;
  /// Whether the entry expects the queue to be consumed, even if its name matches `parked`.
  bool expects_consumers() const;
};

/// The `hosts` key of the configuration: the machine that each address or name belongs to.
using HostNames = std::map<std::string, std::string, std::less<>>;

struct Tuning {
  Labels labels;
  Thresholds thresholds;  ///< including those of `defaults`
  std::vector<ConsumerTuning> consumers;
  std::shared_ptr<const HostNames> hosts = nullptr;  ///< the same for all targets

  /// The first entry that matches, or null. `topic` is empty for a series about the whole group.
  const ConsumerTuning* find(std::string_view group, std::string_view topic) const;
  /// `window` is the target's `consumer_window`. `entry` may be null.
  Thresholds thresholds_of(const ConsumerTuning* entry, Nanoseconds window) const;
  Thresholds thresholds_of(std::string_view group, std::string_view topic, Nanoseconds window = {}) const {
    return thresholds_of(find(group, topic), window);
  }
  /// Adds the configured labels that a series of this family does not have yet.
  void add_labels(const MetricFamily& family, Labels& to) const;
};

/// The effective value for a target. `tuning` may be null.
double threshold_of(const Tuning* tuning, Threshold which);

/// The machine that a member runs on, which is its `host` label: the name given in `hosts`, or else the host
/// part of its address. Empty if the member has no address. `tuning` may be null.
std::string_view machine_of(const Tuning* tuning, std::string_view member);

}  // namespace qw
