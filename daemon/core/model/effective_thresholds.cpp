#include "daemon/core/model/effective_thresholds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <initializer_list>
#include <map>
#include <set>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/facts.hpp"

namespace qw {
namespace {

/// The entry must be one of `tuning.consumers`.
std::string path_of_entry(const Tuning& tuning, const ConsumerTuning& entry) {
  return fmt::format("consumers[{}]", &entry - tuning.consumers.data());
}

std::string describe_level(ThresholdLevel level, std::string_view entry_path) {
  switch (level) {
    case ThresholdLevel::built_in:
      break;
    case ThresholdLevel::defaults:
      return "set in defaults";
    case ThresholdLevel::target:
      return "set for the target";
    case ThresholdLevel::consumer:
      return fmt::format("set in {}", entry_path);
  }
  return "built-in default";
}

/// `entry` may be null.
EffectiveThreshold threshold_of_entry(const Tuning& tuning, const ConsumerTuning* entry, Threshold which,
                                      Nanoseconds window = {}) {
  const auto set = tuning.thresholds_of(entry, window);
  const auto path = entry != nullptr ? path_of_entry(tuning, *entry) : "";
  EffectiveThreshold out{.value = set.effective(which), .origin = describe_level(set.level_of(which), path)};
  if (which == Threshold::no_leader && !set[which]) out.origin = "derived from the system's failover time";
  if (which == Threshold::consumer_lag_critical && set.has_default_of_work())
    out.origin = fmt::format("built-in default for the purpose set in {}", path);
  for (const auto& [warning, critical] : kLagThresholds) {
    if (critical != which || !set.is_raised(critical)) continue;
    out.origin =
        fmt::format("twice the {} {}", spec_of(warning).key, describe_level(set.level_of(warning), path));
  }
  return out;
}

void add_threshold_row(const ThresholdSpec& spec, EffectiveThreshold threshold,
                       const std::set<std::string>& consumers, std::vector<ThresholdRow>& rows) {
  const bool is_derived = spec.threshold == Threshold::no_leader && std::isinf(threshold.value);
  rows.push_back({.key = spec.key,
                  .value = is_derived ? "automatic" : print_threshold(spec, threshold.value),
                  .origin = std::move(threshold.origin),
                  .consumers = {consumers.begin(), consumers.end()}});
}

/// The names of consumers by the entry that applies to them, which may be null.
using ConsumersByEntry = std::map<const ConsumerTuning*, std::set<std::string>>;

void add_consumer_rows(const Tuning& tuning, const ThresholdSpec& spec, const ConsumersByEntry& by_entry,
                       Nanoseconds window, std::vector<ThresholdRow>& rows) {
  std::map<std::pair<double, std::string>, std::set<std::string>> by_value;
  for (const auto& [entry, names] : by_entry) {
    const auto threshold = threshold_of_entry(tuning, entry, spec.threshold, window);
    by_value[{threshold.value, threshold.origin}].insert(names.begin(), names.end());
  }
  if (by_value.empty())
    add_threshold_row(spec, threshold_of_entry(tuning, nullptr, spec.threshold), {}, rows);
  for (const auto& [threshold, names] : by_value)
    add_threshold_row(spec, {.value = threshold.first, .origin = threshold.second}, names, rows);
}

std::string describe_unused_entry(const Tuning& tuning, const ConsumerTuning& entry,
                                  const std::vector<ConsumerRow>& consumers) {
  std::string patterns = entry.match ? fmt::format("match '{}'", sanitize(entry.match->text())) : "";
  if (entry.topic)
    patterns += fmt::format("{}topic '{}'", entry.match ? ", " : "", sanitize(entry.topic->text()));
  const auto start = fmt::format("{} ({}) has no effect", path_of_entry(tuning, entry), patterns);
  for (const auto& row : consumers) {
    if (!entry.matches(row.group, row.topic)) continue;
    return fmt::format("{}: it matches {}, but {} comes first", start,
                       sanitize(name_consumer(row.group, row.topic)),
                       path_of_entry(tuning, *tuning.find(row.group, row.topic)));
  }
  return start + ": it matches no consumer group or queue that the last probe reported";
}

}  // namespace

/// A unit test compares the long lists with each system's system.toml.
bool threshold_applies(Threshold threshold, std::string_view system) {
  const auto is_among = [system](std::initializer_list<std::string_view> systems) {
    return std::ranges::find(systems, system) != systems.end();
  };
  const bool replicates = is_among({"application", "consul", "elasticsearch", "etcd", "kafka", "mongodb",
                                    "mysql", "nats", "postgres", "rabbitmq", "redis", "zookeeper"});
  switch (threshold) {
    case Threshold::replication_lag:
    case Threshold::replication_lag_critical:
      return replicates;
    case Threshold::no_leader:
      return replicates || is_among({"haproxy", "kubernetes", "pacemaker"});
    case Threshold::consumer_lag:
    case Threshold::consumer_lag_critical:
      return is_among({"application", "kafka", "nats", "rabbitmq", "redis", "temporal"});
    case Threshold::retention_margin:
    case Threshold::rebalances:
      return system == "kafka";
    case Threshold::leader_stalled:
      return system == "application";
    case Threshold::slot_retained_bytes:
      return system == "postgres";
    case Threshold::stale_reads:
      return system == "cassandra";
  }
  return true;
}

EffectiveThreshold effective_threshold(const Tuning* tuning, Threshold which, std::string_view group,
                                       std::string_view topic) {
  if (tuning == nullptr) return threshold_of_entry(Tuning(), nullptr, which);
  return threshold_of_entry(*tuning, tuning->find(group, topic), which);
}

TargetThresholds thresholds_in(const Round& round) {
  const Tuning none;
  const auto& tuning = round.tuning ? *round.tuning : none;
  const auto consumers = consumers_of(round.samples);
  // Rebalances are counted for a whole group, so entries with `topic` do not apply to them.
  ConsumersByEntry of_topics, of_groups;
  for (const auto& row : consumers) {
    of_topics[tuning.find(row.group, row.topic)].insert(sanitize(name_consumer(row.group, row.topic)));
    if (!row.group.empty()) of_groups[tuning.find(row.group, "")].insert(sanitize(row.group));
  }

  TargetThresholds out;
  const ConsumersByEntry whole_target;
  for (const auto& spec : threshold_specs()) {
    if (!threshold_applies(spec.threshold, round.target.system)) continue;
    const auto& of_consumers = spec.threshold == Threshold::rebalances ? of_groups : of_topics;
    add_consumer_rows(tuning, spec, spec.per_consumer ? of_consumers : whole_target,
                      round.facts->traits.consumers.window, out.rows);
  }
  if (!round.success) return out;
  for (const auto& entry : tuning.consumers) {
    if (of_topics.contains(&entry) || (entry.thresholds[Threshold::rebalances] && of_groups.contains(&entry)))
      continue;
    out.unused_entries.push_back(describe_unused_entry(tuning, entry, consumers));
  }
  return out;
}

}  // namespace qw
