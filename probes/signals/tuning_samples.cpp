#include "probes/signals/tuning_samples.hpp"

#include <vector>

#include "daemon/core/model/tuning.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kTargetLabels{
    .name = "quorumwatch_target_labels",
    .type = MetricType::gauge,
    .help = "Always 1. Carries the target's configured `labels`, and is absent if the target has none.",
    .labels = ""};

struct ThresholdSample {
  const MetricFamily* family;
  SeriesPtr next_to;
  double value;
};

std::optional<double> configured_for(const Tuning& tuning, const ThresholdSpec& spec, const Series& series) {
  if (!spec.per_consumer) return tuning.thresholds[spec.threshold];
  return tuning.thresholds_of(series.labels.get("consumer_group"),
                              series.labels.get("topic"))[spec.threshold];
}

}  // namespace

std::size_t report_target_labels(Samples& out) {
  if (!out.tuning() || out.tuning()->labels.empty()) return 0;
  out.add(kTargetLabels, 1);
  return 1;
}

void report_thresholds(Samples& out) {
  if (!out.tuning()) return;
  std::vector<ThresholdSample> found;
  for (auto& sample : out.added()) {
    for (const auto& spec : threshold_specs()) {
      if (spec.metric != sample.series->family->name) continue;
      const auto value = configured_for(*out.tuning(), spec, *sample.series);
      if (!value) continue;
      if (spec.family.name.empty()) {
        sample.value = *value;
      } else {
        found.push_back({.family = &spec.family, .next_to = sample.series, .value = *value});
      }
    }
  }
  std::vector<Samples::Label> labels;
  for (const auto& [family, next_to, value] : found) {
    labels.clear();
    for (const auto& [name, text] : next_to->labels) {
      if (name != "system" && name != "target") labels.push_back({name, text});
    }
    out.add(*family, value, labels);
  }
}

std::span<const MetricFamily* const> tuning_families() {
  static const auto kTuningFamilies = [] {
    std::vector<const MetricFamily*> all{&kTargetLabels};
    for (const auto& spec : threshold_specs()) {
      if (!spec.family.name.empty()) all.push_back(&spec.family);
    }
    return all;
  }();
  return kTuningFamilies;
}

}  // namespace qw::signals
