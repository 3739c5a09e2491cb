#pragma once
#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/model/metric.hpp"

namespace qw::signals {

/// The priority of a scope when not all scopes can be exported.
enum class Urgency : std::uint8_t { none, unsettled, failing };

/// The samples of one scope in one round, held until it is known which scopes are exported. The label strings
/// must outlive this object.
class ScopeSamples {
 public:
  /// An empty `scope` gives no label.
  explicit ScopeSamples(std::string_view scope = {}) : scope_(scope) { held_.reserve(kUsual); }

  void add(const MetricFamily& family, double value, Samples::Label label = {}) {
    held_.push_back({&family, value, label});
  }
  /// Adds a series with the value 1 and several labels.
  void add_info(const MetricFamily& family, std::vector<Samples::Label> labels);
  /// Adds the samples of `other`. A series that both have gets the higher value.
  void merge(const ScopeSamples& other);
  /// Removes the samples of `family` whose value is 0. Returns whether the family had any samples.
  bool drop_zeros(const MetricFamily& family);
  void note(Urgency urgency) { urgency_ = std::max(urgency_, urgency); }

  bool empty() const { return held_.empty(); }
  Urgency urgency() const { return urgency_; }
  void write(Samples& out) const;

 private:
  static constexpr std::size_t kUsual = 32;
  struct Held {
    const MetricFamily* family;
    double value;
    Samples::Label label;
  };

  std::string_view scope_;
  std::vector<Held> held_;
  std::vector<std::pair<const MetricFamily*, std::vector<Samples::Label>>> infos_;
  Urgency urgency_ = Urgency::none;
};

}  // namespace qw::signals
