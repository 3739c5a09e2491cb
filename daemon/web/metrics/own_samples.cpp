#include "daemon/web/metrics/own_samples.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <string_view>
#include <utility>

#include "daemon/web/metrics/number.hpp"

namespace qw::exporting {

/// Their names lie in a registry; a series may be kept for longer.
struct OwnSamples::Family {
  std::string name, help;
  MetricFamily family;
};

namespace {

constexpr double kInfinity = std::numeric_limits<double>::infinity();

MetricType type_of(prometheus::MetricType type) {
  switch (type) {
    case prometheus::MetricType::Counter:
      return MetricType::counter;
    case prometheus::MetricType::Histogram:
      return MetricType::histogram;
    default:  // the daemon uses no other type, and the list depends on the library's version
      return MetricType::gauge;
  }
}

/// A bound is part of the series' identity, so it is spelled as Go's clients do: "0.0001", "1" and in
/// OpenMetrics "1.0".
std::string print_bound(double bound, PageFormat format) {
  std::array<char, kMaxNumber> text{};
  if (std::trunc(bound) != bound && std::isfinite(bound)) {
    const auto end = std::to_chars(text.data(), text.data() + text.size(), bound, std::chars_format::general);
    return {text.data(), end.ptr};
  }
  std::string out(text.data(), write_number(text.data(), bound));
  if (format == PageFormat::open_metrics && std::isfinite(bound)) out += ".0";
  return out;
}

/// One line of a family.
struct OwnLine {
  const prometheus::ClientMetric& metric;
  std::string_view suffix;
  std::string_view bound;  ///< empty: it is no bucket

  bool is(const Series& series) const {
    const auto has = [&series](const auto& label) { return series.labels.has(label.name, label.value); };
    return series.suffix == suffix && series.labels.size() == metric.label.size() + (bound.empty() ? 0 : 1) &&
           std::ranges::all_of(metric.label, has) && (bound.empty() || series.labels.has("le", bound));
  }

  /// The series keeps its family alive.
  SeriesPtr make(std::shared_ptr<const MetricFamily> family) const {
    Labels labels;
    for (const auto& label : metric.label) labels.set(label.name, label.value);
    if (!bound.empty()) labels.set("le", bound);
    struct Owned {
      Series series;
      std::shared_ptr<const MetricFamily> family;
    };
    const auto owned = std::make_shared<Owned>(
        Owned{.series = {.family = family.get(), .suffix = suffix, .labels = PackedLabels(labels)},
              .family = std::move(family)});
    return {owned, &owned->series};
  }
};

/// Without it, the alerts of all daemons about themselves are one alert that names no node.
void add_host_label(std::vector<prometheus::MetricFamily>& families, const std::string& host) {
  for (auto& family : families) {
    for (auto& metric : family.metric) {
      if (std::ranges::none_of(metric.label, [](const auto& label) { return label.name == "target"; }))
        metric.label.push_back({.name = "host", .value = host});
    }
  }
}

}  // namespace

OwnSamples::Known& OwnSamples::find_or_make(const prometheus::MetricFamily& family) {
  auto& known = families_[family.name];
  if (known.family) return known;
  const auto made = std::make_shared<Family>();
  made->name = family.name;
  made->help = family.help;
  made->family = {.name = made->name, .type = type_of(family.type), .help = made->help, .labels = ""};
  known.family = made;
  return known;
}

std::vector<Sample> OwnSamples::read(std::span<const prometheus::MetricFamily> families) {
  std::vector<Sample> out;
  for (const auto& family : families) {
    auto& known = find_or_make(family);
    std::size_t place = 0;
    const auto add = [&](const prometheus::ClientMetric& metric, std::string_view suffix, double value,
                         std::string_view bound = {}) {
      const OwnLine line{.metric = metric, .suffix = suffix, .bound = bound};
      if (place == known.lines.size()) known.lines.emplace_back();
      auto& series = known.lines[place++];
      if (!series || !line.is(*series)) series = line.make({known.family, &known.family->family});
      out.push_back({series, value});
    };
    for (const auto& metric : family.metric) {
      if (family.type == prometheus::MetricType::Counter) add(metric, "", metric.counter.value);
      if (family.type == prometheus::MetricType::Gauge) add(metric, "", metric.gauge.value);
      if (family.type != prometheus::MetricType::Histogram) continue;
      const auto count = static_cast<double>(metric.histogram.sample_count);
      for (const auto& bucket : metric.histogram.bucket) {
        if (bucket.upper_bound == kInfinity) continue;
        add(metric, "_bucket", static_cast<double>(bucket.cumulative_count),
            print_bound(bucket.upper_bound, format_));
      }
      add(metric, "_bucket", count, print_bound(kInfinity, format_));
      add(metric, "_sum", metric.histogram.sample_sum);
      add(metric, "_count", count);
    }
    known.lines.resize(place);
  }
  return out;
}

Round OwnSamples::read_for_rules(SelfMetrics::Collected collected, const std::string& host) {
  if (!host.empty()) add_host_label(collected.families, host);
  Round round;
  round.finished = collected.at;
  round.samples = read(collected.families);
  return round;
}

Round OwnSamples::read_for_page(std::span<const prometheus::MetricFamily> families) {
  Round round;
  round.samples = read(families);
  if (!layout_ || !layout_->is_of(round.samples))
    layout_ = std::make_shared<const PageLayout>(round.samples, layout_.get());
  round.layout = layout_;
  return round;
}

}  // namespace qw::exporting
