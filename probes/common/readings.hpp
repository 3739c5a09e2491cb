#pragma once
#include <optional>
#include <string>
#include <utility>
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/facts.hpp"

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
  /// An empty value adds no reading.
  template <class Number>
  void add(const MetricFamily& family, std::optional<Number> value, std::string detail = {}) const {
    if (value) add(family, *value, std::move(detail));
  }

 private:
  Facts* into_;
  std::vector<std::pair<std::string, std::string>> labels_;
};

/// A limit of 0 is unknown or unlimited, and adds nothing.
inline void add_headroom(Facts& into, const std::string& member, const char* resource, std::uint64_t used,
                         std::uint64_t limit, std::string detail = {}) {
  if (limit == 0) return;
  into.headroom.push_back(
      {member, resource, static_cast<double>(used), static_cast<double>(limit), std::move(detail)});
}

}  // namespace qw::probes
