#pragma once
#include <optional>
#include <string>
#include <utility>
#include "daemon/model/facts.hpp"

namespace qw::probes {

/// Adds readings that share labels: `Readings(facts).of("member", name).add(kSize, 3)`.
class Readings {
 public:
  explicit Readings(Facts& into) : into_(&into) {}

  Readings of(std::string_view label, std::string_view value) const {
    auto more = *this;
    more.labels_.emplace_back(label, value);
    return more;
  }
  template <class Number>
  void add(const MetricFamily& family, Number value, std::string detail = {}) const {
    into_->readings.push_back({&family, labels_, static_cast<double>(value), std::move(detail)});
  }
  /// What is not known gives no reading.
  template <class Number>
  void add(const MetricFamily& family, std::optional<Number> value, std::string detail = {}) const {
    if (value) add(family, *value, std::move(detail));
  }

 private:
  Facts* into_;
  std::vector<std::pair<std::string, std::string>> labels_;
};

/// "a, b, c and 2 more", for a detail or a warning.
template <class Names>
std::string name_some(const Names& names) {
  constexpr std::size_t kMost = 5;
  std::string out;
  std::size_t named = 0;
  for (const auto& name : names) {
    if (named++ == kMost) return out + " and " + std::to_string(names.size() - kMost) + " more";
    out.append(out.empty() ? "" : ", ").append(name);
  }
  return out;
}

}  // namespace qw::probes
