#include "daemon/alerting/rules/alert_sources.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

/// Whether the series has a value now and agrees with the alert's labels.
bool is_of(const ActiveAlert& alert, const promql::Source::Series& series) {
  if (series.points.empty() || store::is_stale_marker(series.points.back().value)) return false;
  return std::ranges::all_of(series.labels->labels, [&alert](const Labels::Pair& label) {
    const auto wanted = alert.labels.get(label.first);
    return label.first == "__name__" || wanted.empty() || wanted == label.second;
  });
}

bool is_optional_metric(std::string_view name) {
  return name.starts_with(metric::kThresholdPrefix) || name.starts_with(metric::kCause) ||
         name.starts_with(metric::kFoldedPrefix) || name == "ALERTS" || name.starts_with(metric::kProblem) ||
         name == metric::kHealth;
}

}  // namespace

std::vector<AlertSources::Selected>& AlertSources::selectors() {
  if (selectors_) return *selectors_;
  selectors_.emplace();
  for (auto& ask : promql::asks_of(*rule_->expr, {.start = at_, .end = at_, .step = 0}, *options_))
    selectors_->push_back({.ask = std::move(ask)});
  return *selectors_;
}

/// Compares only the series that the alert's most selective label allows.
AlertSources::SeriesList AlertSources::series_of(const ActiveAlert& alert, Selected& selected) {
  const auto& ask = selected.ask;
  if (!selected.series) selected.series = source_->fetch(ask.matchers, ask.from, ask.to, ask.need);
  const SeriesList* with_value = nullptr;
  const SeriesList* without_label = nullptr;
  const SeriesList none;
  for (const auto& [label, value] : alert.labels) {
    auto& index = selected.by_label[label];
    if (index.empty()) {
      for (const auto& series : *selected.series) index[series.labels->labels.get(label)].push_back(&series);
    }
    const auto& absent = index[""];
    const auto found = index.find(value);
    const auto& equal = found == index.end() ? none : found->second;
    if (with_value && with_value->size() + without_label->size() <= equal.size() + absent.size()) continue;
    with_value = &equal;
    without_label = &absent;
  }

  SeriesList out;
  for (const auto* list : {with_value, without_label}) {
    if (list != nullptr) out.insert(out.end(), list->begin(), list->end());
  }
  comparisons_ += out.size();
  std::erase_if(out, [&alert](const auto* series) { return !is_of(alert, *series); });
  return out;
}

SeriesThere AlertSources::presence(const ActiveAlert& alert) {
  // Thresholds, causes and other alerts usually have no series, which does not mean that data is missing.
  const auto is_optional = [](const store::Matcher& matcher) {
    return matcher.label == kNameLabel && is_optional_metric(matcher.value);
  };
  std::size_t required = 0, present = 0;
  for (auto& selected : selectors()) {
    if (std::ranges::any_of(selected.ask.matchers, is_optional)) continue;
    ++required;
    if (!series_of(alert, selected).empty()) ++present;
  }
  if (present == required) return SeriesThere::all;
  return present == 0 ? SeriesThere::none : SeriesThere::some;
}

Millis AlertSources::longest_duration(const ActiveAlert& alert) {
  constexpr double kLongest = 1e9;
  double longest = 0;
  for (auto& selected : selectors()) {
    for (const auto* series : series_of(alert, selected)) {
      if (is_duration(series->labels->labels.get(kNameLabel)))
        longest = std::max(longest, std::min(series->points.back().value, kLongest));
    }
  }
  return static_cast<Millis>(longest * 1000);
}

}  // namespace qw::rules
