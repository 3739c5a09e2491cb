#pragma once
#include <prometheus/metric_family.h>
#include <map>
#include <optional>
#include <string_view>
#include <vector>
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/metric.hpp"

namespace qw::exporting {

/// Builds the families of gauges and counters whose values are kept elsewhere.
class FamilyList {
 public:
  using LabelList = std::vector<prometheus::ClientMetric::Label>;

  /// `value` is a number, a duration or a wall time.
  template <class Value>
  void add(const MetricFamily& family, const Value& value, const LabelList& labels = {}) {
    if constexpr (std::is_arithmetic_v<Value>) {
      add_number(family, static_cast<double>(value), labels);
    } else {
      add_number(family, seconds(value), labels);
    }
  }
  /// An unknown value has no series.
  template <class Value>
  void add(const MetricFamily& family, const std::optional<Value>& value, const LabelList& labels = {}) {
    if (value) add(family, *value, labels);
  }
  void move_to(std::vector<prometheus::MetricFamily>& out) {
    for (auto& [family_name, family] : families_) out.push_back(std::move(family));
  }

 private:
  void add_number(const MetricFamily& family, double value, const LabelList& labels) {
    const bool is_counter = family.type == MetricType::counter;
    auto& out = families_[family.name];
    out.name = family.name;
    out.help = family.help;
    out.type = is_counter ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge;

    auto& series = out.metric.emplace_back();
    series.label = labels;
    (is_counter ? series.counter.value : series.gauge.value) = value;
  }

  std::map<std::string_view, prometheus::MetricFamily> families_;
};

}  // namespace qw::exporting
