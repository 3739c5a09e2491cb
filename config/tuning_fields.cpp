#include "config/tuning_fields.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>
#include <map>

#include "config/problems.hpp"
#include "config/reader.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/consumers.hpp"

namespace qw::config {
namespace {

constexpr std::size_t kMaxTargetLabels = 32;
constexpr std::size_t kLongestLabel = 256;
constexpr std::size_t kMaxConsumerEntries = 1000;

constexpr std::string_view kPrometheusLabels[] = {"alertname", "alertstate", "instance", "job",     "le",
                                                  "node",      "pod",        "quantile", "severity"};
/// A unit test compares this list with the metric reference.
constexpr std::string_view kMetricLabels[] = {
    "alarm",        "alertmanager", "backend",        "bound",     "cause",      "claim_source",
    "cluster_name", "compiler",     "consumer_group", "direction", "expect",     "group",
    "holder",       "host",         "kind",           "map",       "member",     "method",
    "name",         "part",         "partition",      "peer",      "port_class", "profile",
    "reason",       "revision",     "rule_group",     "scope",     "slot",       "source",
    "state",        "status",       "system",         "target",    "topic",      "version",
    "what",         "window"};

/// The scalar that is written for a key, or an empty text. The reference has none.
std::string_view written_scalar(const Fields& fields, std::string_view key) {
  const auto* const reader = dynamic_cast<const Reader*>(&fields);
  if (reader == nullptr || reader->node() == nullptr) return {};
  const auto& entries = reader->node()->entries;
  const auto found = std::ranges::find(entries, key, &Entry::key);
  return found == entries.end() ? std::string_view() : found->value->text;
}

bool is_lag_threshold(Threshold which, Threshold LagThresholds::* severity) {
  return std::ranges::count(kLagThresholds, which, severity) > 0;
}

/// Why a value is wrong, where the general message about durations would mislead. Otherwise empty.
std::string threshold_problem(const ThresholdSpec& spec, std::string_view written) {
  const bool is_critical = is_lag_threshold(spec.threshold, &LagThresholds::critical);
  if (lower_case(written) == kNeverThreshold && !is_critical)
    return fmt::format("only a critical lag threshold can be 'never'; disable {} in rules.overrides instead",
                       spec.alert);
  const bool is_lag = is_critical || is_lag_threshold(spec.threshold, &LagThresholds::warning);
  if (!is_lag || parse_uint64(written).value_or(0) == 0) return {};
  return fmt::format(
      "expected a duration with a unit, such as 30s or 5m, got {}; lag is a time, not a number of {}",
      quote(written), spec.per_consumer ? "messages" : "bytes or log entries");
}

std::optional<double> threshold_field(Fields& fields, const ThresholdSpec& spec) {
  const auto doc = spec.fallback
                       ? fmt::format("{} Default: `{}`.", spec.doc, print_threshold(spec, *spec.fallback))
                       : std::string(spec.doc);
  const auto written = written_scalar(fields, spec.key);
  const auto problem = threshold_problem(spec, written);
  if (!problem.empty() || lower_case(written) == kNeverThreshold) {
    std::string word;
    fields.optional(spec.key, &word, doc);
    fields.check(spec.key, problem.empty(), problem);
    return problem.empty() ? std::optional(std::numeric_limits<double>::infinity()) : std::nullopt;
  }

  std::optional<double> value;
  if (spec.is_duration) {
    std::optional<Nanoseconds> duration;
    fields.optional(spec.key, &duration, doc);
    if (duration) value = seconds(*duration);
  } else {
    std::optional<std::uint64_t> count;
    fields.optional(spec.key, &count, doc);
    if (count) value = static_cast<double>(*count);
  }
  fields.check(spec.key, value != 0.0, "must be greater than 0");
  return value == 0.0 ? std::nullopt : value;
}

Thresholds threshold_fields(Fields& fields, std::string_view doc, bool of_consumer) {
  Thresholds out;
  fields.object("thresholds", doc, [&](Fields& inner) {
    for (const auto& spec : threshold_specs()) {
      if (spec.per_consumer || !of_consumer) out[spec.threshold] = threshold_field(inner, spec);
    }
    for (const auto& [warning, critical] : kLagThresholds) {
      if (!out[critical] || !(out[warning] > out[critical])) continue;
      inner.check(spec_of(critical).key, false,
                  fmt::format("must not be less than {} ({})", spec_of(warning).key,
                              print_threshold(spec_of(warning), out.effective(warning))));
    }
  });
  return out;
}

/// Empty if the label is valid.
std::string label_problem(const std::string& name, const std::string& value) {
  if (!is_label_name(name) || name.size() > kLongestLabel)
    return fmt::format("{} is not a valid label name; use letters, digits and '_'", quote(name));
  if (name == "severity") return "the label 'severity' is reserved; change it with rules.overrides";
  if (is_reserved_label(name))
    return fmt::format("the label {} is reserved by quorumwatch or Prometheus; choose another name",
                       quote(name));
  if (value.empty() || value.size() > kLongestLabel)
    return fmt::format("the value of {} must be 1 to {} bytes long", quote(name), kLongestLabel);
  return {};
}

Labels label_fields(Fields& fields, std::string_view doc) {
  std::map<std::string, std::string> given;
  fields.optional("labels", &given, doc);
  fields.check("labels", given.size() <= kMaxTargetLabels,
               fmt::format("has more than {} labels", kMaxTargetLabels));
  std::vector<std::string> problems;
  for (const auto& [name, value] : given) {
    if (auto problem = label_problem(name, value); !problem.empty()) problems.push_back(std::move(problem));
  }
  fields.check("labels", problems.empty(), fmt::format("{}", fmt::join(problems, "; ")));
  return Labels(std::vector<Labels::Pair>(given.begin(), given.end()));
}

std::optional<Pattern> compile_field(Fields& fields, std::string_view key,
                                     const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  fields.check(key, !text->starts_with('*'), "is a regular expression, not a glob; write '.*' for '*'");
  auto pattern = Pattern::compile(*text);
  if (pattern) return std::move(*pattern);
  fields.check(key, false, pattern.error().message());
  return std::nullopt;
}

std::optional<QueueUse> purpose_field(Fields& fields) {
  constexpr QueueUse kPurposes[] = {QueueUse::work, QueueUse::reply, QueueUse::delaying,
                                    QueueUse::dead_letters, QueueUse::parking};
  std::string given;
  Choice choice{.value = &given, .allowed = {}};
  for (const auto use : kPurposes) choice.allowed.push_back(purpose_name(use));
  fields.optional(
      "purpose", choice,
      "Overrides the inferred purpose of a queue, and `parked`. Only a `work` queue needs a consumer. "
      "A `dead_letters` queue raises an alert when it keeps growing. `work` also declares that the consumer "
      "is expected to run, so that it pages when it stops, stalls or stays 15 minutes behind. For Kafka, "
      "only `work` and "
      "`dead_letters` have an effect.");
  for (const auto use : kPurposes) {
    if (given == purpose_name(use)) return use;
  }
  return std::nullopt;
}

ConsumerTuning consumer_fields(Fields& fields) {
  std::optional<std::string> match, topic;
  fields.optional("match", &match,
                  "RE2 pattern for the whole name of a consumer group, or of a queue in a system without "
                  "groups. Required unless `topic` is set.");
  fields.optional("topic", &topic, "RE2 pattern for the whole name of the topic, stream or queue.");
  fields.check("match", match || topic, "is required unless 'topic' is set");

  ConsumerTuning out;
  out.match = compile_field(fields, "match", match);
  out.topic = compile_field(fields, "topic", topic);
  out.thresholds = threshold_fields(fields, "Overrides the target's thresholds.", true);
  fields.check("thresholds", !topic || !out.thresholds[Threshold::rebalances],
               "'rebalances' applies to a whole group; set it in an entry without 'topic'");

  fields.optional("consumer_window", &out.window,
                  "Overrides the target's `consumer_window`. The consumer does not count as stopped, stalled "
                  "or slow until its backlog is this old. Set it for scheduled jobs. It also declares that "
                  "the consumer is expected to run, so that it pages.");
  fields.check("consumer_window",
               !out.window || (out.window > Nanoseconds{} && out.window <= std::chrono::days(7)),
               "must be greater than 0 and at most 7d");

  out.purpose = purpose_field(fields);
  fields.optional(
      "holds_messages", &out.holds_messages,
      "The consumers of a queue keep scheduled messages unacknowledged until they are due, as Celery "
      "does. Only messages that have not been delivered then count toward a stall and the lag in seconds.");
  out.labels = label_fields(fields,
                            "Labels for the series and alerts of these consumers. They override the "
                            "target's labels of the same name.");
  return out;
}

}  // namespace

Thresholds default_threshold_fields(Fields& fields) {
  return threshold_fields(fields, "Alert thresholds for all targets.", false)
      .over({}, ThresholdLevel::defaults);
}

Tuning tuning_fields(Fields& fields, const Thresholds& defaults) {
  Tuning out;
  out.labels = label_fields(
      fields,
      "Labels added to every series and alert of the target, such as `team`. Names that quorumwatch "
      "or Prometheus use are rejected.");
  out.thresholds = threshold_fields(fields, "Overrides `defaults.thresholds`.", false)
                       .over(defaults, ThresholdLevel::target);
  fields.list(
      "consumers",
      "Settings for consumer groups or queues. Only the first matching entry applies. An entry with a lag "
      "threshold or `consumer_window` takes precedence over `parked`.",
      [&](Fields& entry) { out.consumers.push_back(consumer_fields(entry)); });
  fields.check("consumers", out.consumers.size() <= kMaxConsumerEntries,
               fmt::format("has more than {} entries", kMaxConsumerEntries));
  return out;
}

TuningPtr share(Tuning tuning) {
  if (tuning.labels.empty() && tuning.thresholds.empty() && tuning.consumers.empty() && !tuning.hosts)
    return nullptr;
  return std::make_shared<const Tuning>(std::move(tuning));
}

bool is_reserved_label(std::string_view name) {
  return name.starts_with("__") ||
         std::ranges::find(kPrometheusLabels, name) != std::end(kPrometheusLabels) ||
         std::ranges::find(kMetricLabels, name) != std::end(kMetricLabels);
}

}  // namespace qw::config
