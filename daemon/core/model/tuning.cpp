#include "daemon/core/model/tuning.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/queue_facts.hpp"

namespace qw {
namespace {

constexpr double kNoThreshold = std::numeric_limits<double>::infinity();

constexpr MetricFamily threshold_family(std::string_view name, std::string_view help,
                                        std::string_view labels) {
  return {.name = name, .type = MetricType::gauge, .help = help, .labels = labels};
}

constexpr std::array<ThresholdSpec, kThresholds> kThresholdSpecs{{
    {.threshold = Threshold::replication_lag,
     .key = "replication_lag",
     .alert = "QuorumwatchReplicationLag",
     .doc = "Replication lag above which QuorumwatchReplicationLag warns.",
     .metric = metric::kReplicationLagSeconds,
     .family =
         threshold_family(metric::kThresholdReplicationLagSeconds,
                          "Warning threshold for replication lag. Absent unless configured.", "member scope"),
     .fallback = 30},
    {.threshold = Threshold::replication_lag_critical,
     .key = "replication_lag_critical",
     .alert = "QuorumwatchReplicationLagLong",
     .doc = "Replication lag above which QuorumwatchReplicationLagLong pages, or `never`. A higher "
            "`replication_lag` at a more specific level raises it to twice that value.",
     .metric = metric::kReplicationLagSeconds,
     .family = threshold_family(
         metric::kThresholdReplicationLagCriticalSeconds,
         "Critical threshold for replication lag; +Inf if disabled. Absent unless configured.",
         "member scope"),
     .fallback = 600},
    {.threshold = Threshold::consumer_lag,
     .key = "consumer_lag",
     .alert = "QuorumwatchConsumerLagging",
     .doc = "Consumer lag above which QuorumwatchConsumerLagging warns. If it is not set, a longer "
            "`consumer_window` and the usual lag of a scheduled job extend the default.",
     .metric = metric::kConsumerLagSeconds,
     .family = threshold_family(metric::kThresholdConsumerLagSeconds,
                                "Warning threshold for consumer lag. Absent unless configured.",
                                "consumer_group topic"),
     .fallback = 600,
     .per_consumer = true},
    {.threshold = Threshold::consumer_lag_critical,
     .key = "consumer_lag_critical",
     .alert = "QuorumwatchConsumerLagLong",
     .doc =
         "Consumer lag above which QuorumwatchConsumerLagLong pages, or `never`. The default is `never`, "
         "except with `purpose: work`: there it is 15 minutes or a longer `consumer_window`, and starts no "
         "page while the lag or the backlog falls. A higher `consumer_lag` at a more specific level raises "
         "it to twice that value.",
     .metric = metric::kConsumerLagSeconds,
     .family = threshold_family(metric::kThresholdConsumerLagCriticalSeconds,
                                "Critical threshold for consumer lag; +Inf if disabled. Absent unless it is "
                                "configured, or the consumer has `purpose: work`.",
                                "consumer_group topic"),
     .fallback = std::nullopt,
     .per_consumer = true},
    {.threshold = Threshold::retention_margin,
     .key = "retention_margin",
     .alert = "QuorumwatchRetentionOvertakes",
     .doc = "QuorumwatchRetentionOvertakes pages if retention may delete unconsumed messages within this "
            "time.",
     .metric = metric::kConsumerRetentionSeconds,
     .family = threshold_family(
         metric::kThresholdRetentionMarginSeconds,
         "Threshold for the time until retention deletes unconsumed messages. Absent unless configured.",
         "consumer_group topic"),
     .fallback = 3600,
     .per_consumer = true},
    {.threshold = Threshold::rebalances,
     .key = "rebalances",
     .alert = "QuorumwatchRebalanceStorm",
     .doc = "Rebalances of a consumer group in 15 minutes above which QuorumwatchRebalanceStorm warns.",
     .metric = metric::kConsumerRebalancesTotal,
     .family = threshold_family(metric::kThresholdRebalances,
                                "Threshold for rebalances in 15 minutes. Absent unless configured.",
                                "consumer_group"),
     .fallback = 10,
     .is_duration = false,
     .per_consumer = true},
    {.threshold = Threshold::no_leader,
     .key = "no_leader",
     .alert = "QuorumwatchNoLeader",
     .doc = "Time without a leader after which QuorumwatchNoLeader pages. If not set, it is derived from "
            "the system's failover time.",
     .metric = metric::kLeaderAbsentLimitSeconds,
     .family = {},
     .fallback = std::nullopt},
    {.threshold = Threshold::leader_stalled,
     .key = "leader_stalled",
     .alert = "QuorumwatchLeaderStalled",
     .doc = "Time without progress of an application's leader after which QuorumwatchLeaderStalled pages.",
     .metric = metric::kLeaderStalledSeconds,
     .family = threshold_family(
         metric::kThresholdLeaderStalledSeconds,
         "Threshold for the time in which a leader makes no progress. Absent unless configured.",
         "member scope"),
     .fallback = 300},
    {.threshold = Threshold::slot_retained_bytes,
     .key = "slot_retained_bytes",
     .alert = "QuorumwatchSlotHoldsLog",
     .doc = "WAL retained by a PostgreSQL replication slot above which QuorumwatchSlotHoldsLog warns. "
            "Accepts units, as in `50GiB`. If this is not set, the default applies only to inactive slots, "
            "and a "
            "slot also warns if it stops advancing, and is inactive or retains 1 GiB.",
     .metric = metric::kPostgresSlotRetainedBytes,
     .family = threshold_family(
         metric::kThresholdSlotRetainedBytes,
         "Threshold for the WAL that a replication slot retains. Absent unless configured.", "member slot"),
     .fallback = 10'737'418'240,
     .is_duration = false},
    {.threshold = Threshold::stale_reads,
     .key = "stale_reads",
     .alert = "QuorumwatchStaleReads",
     .doc = "Staleness of Cassandra reads at consistency level ONE above which QuorumwatchStaleReads warns.",
     .metric = metric::kCassandraStaleSeconds,
     .family = threshold_family(metric::kThresholdStaleReadsSeconds,
                                "Threshold for the staleness of reads. Absent unless configured.", "member"),
     .fallback = 10},
}};

/// Other series with a `topic` or `group` label are not about a consumer.
const ConsumerTuning* entry_for(const Tuning& tuning, const MetricFamily& family, const Labels& labels) {
  if (family.name.starts_with(metric::kConsumerPrefix))
    return tuning.find(labels.get("consumer_group"), labels.get("topic"));
  if (family.name.starts_with(metric::kLagExporterGroupPrefix))
    return tuning.find(labels.get("group"), labels.get("topic"));
  return nullptr;
}

}  // namespace

std::span<const ThresholdSpec> threshold_specs() {
  return kThresholdSpecs;
}

const ThresholdSpec& spec_of(Threshold threshold) {
  return kThresholdSpecs[static_cast<std::size_t>(threshold)];
}

std::string print_threshold(const ThresholdSpec& spec, double value) {
  if (std::isinf(value)) return std::string(kNeverThreshold);
  if (!spec.is_duration) return fmt::format("{:.0f}", value);
  return format_duration(std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(value)));
}

double Thresholds::effective(Threshold which) const {
  return (*this)[which].value_or(spec_of(which).fallback.value_or(kNoThreshold));
}

Thresholds Thresholds::over(const Thresholds& parent, ThresholdLevel level) const {
  Thresholds out = parent;
  for (std::size_t i = 0; i < kLagThresholds.size(); ++i) {
    const auto [warning, critical] = kLagThresholds[i];
    if (!(*this)[warning] && !(*this)[critical]) continue;
    if (const auto unraised = std::exchange(out.unraised_[i], std::nullopt)) out[critical] = unraised;
    if ((*this)[critical] || (*this)[warning] <= out.effective(critical)) continue;
    out.unraised_[i] = out.effective(critical);
    out[critical] = 2 * effective(warning);
  }
  for (std::size_t i = 0; i < kThresholds; ++i) {
    if (!values_[i]) continue;
    out.values_[i] = values_[i];
    out.levels_[i] = level;
  }
  return out;
}

bool Thresholds::is_raised(Threshold critical) const {
  for (std::size_t i = 0; i < kLagThresholds.size(); ++i) {
    if (kLagThresholds[i].critical == critical) return unraised_[i].has_value();
  }
  return false;
}

Thresholds Thresholds::for_work(Nanoseconds window) const {
  if ((*this)[Threshold::consumer_lag_critical]) return *this;
  const double least = seconds(kLongestConsumerPause), warning = effective(Threshold::consumer_lag);
  Thresholds out = *this;
  out[Threshold::consumer_lag_critical] = std::max(seconds(window), warning > least ? 2 * warning : least);
  out.has_default_of_work_ = true;
  return out;
}

bool ConsumerTuning::matches(std::string_view group, std::string_view topic_name) const {
  const auto name = group.empty() ? topic_name : group;
  return !name.empty() && (!match || match->matches(name)) &&
         (!topic || (!topic_name.empty() && topic->matches(topic_name)));
}

bool ConsumerTuning::expects_consumers() const {
  return window || thresholds[Threshold::consumer_lag] || thresholds[Threshold::consumer_lag_critical];
}

const ConsumerTuning* Tuning::find(std::string_view group, std::string_view topic) const {
  const auto found = std::ranges::find_if(
      consumers, [&](const ConsumerTuning& entry) { return entry.matches(group, topic); });
  return found == consumers.end() ? nullptr : &*found;
}

Thresholds Tuning::thresholds_of(const ConsumerTuning* entry, Nanoseconds window) const {
  if (entry == nullptr) return thresholds;
  const auto set = entry->thresholds.over(thresholds, ThresholdLevel::consumer);
  return entry->purpose == QueueUse::work ? set.for_work(entry->window.value_or(window)) : set;
}

void Tuning::add_labels(const MetricFamily& family, Labels& to) const {
  const auto add = [&to](const Labels& more) {
    for (const auto& [name, value] : more) {
      if (to.get(name).empty()) to.set(name, value);
    }
  };
  if (const auto* entry = entry_for(*this, family, to)) add(entry->labels);
  add(labels);
}

double threshold_of(const Tuning* tuning, Threshold which) {
  return tuning != nullptr ? tuning->thresholds.effective(which) : Thresholds().effective(which);
}

std::string_view machine_of(const Tuning* tuning, std::string_view member) {
  const auto host = host_of(member);
  if (tuning == nullptr || !tuning->hosts) return host;
  const auto found = tuning->hosts->find(host);
  return found == tuning->hosts->end() ? host : std::string_view(found->second);
}

}  // namespace qw
