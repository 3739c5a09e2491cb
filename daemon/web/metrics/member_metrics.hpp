#pragma once
#include <prometheus/registry.h>

#include <cstddef>
#include <memory>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::exporting {

/// A target whose members are discovered, or an entry with `group_by`.
struct FoundMembers {
  TargetId id;
  std::size_t count = 0;
  bool failed = false;
  std::set<std::string_view> reasons = {};  ///< of the failure; constants
};

/// What the daemon says of lists of members that it finds.
class MemberMetrics {
 public:
  explicit MemberMetrics(prometheus::Registry& registry);
  ~MemberMetrics();

  /// All such targets; others go.
  void set(std::span<const FoundMembers> targets);
  static std::vector<MetricFamily> families();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw::exporting
