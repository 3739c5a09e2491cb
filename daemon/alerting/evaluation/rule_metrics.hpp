#pragma once
#include <cstdint>
#include <map>
#include <string>
#include "daemon/core/base/time.hpp"

namespace qw {

/// The statistics of rule evaluation, which web/metrics exports.
struct RuleMetrics {
  struct Group {
    std::size_t rules = 0;
    Nanoseconds interval{}, last_duration{};
    WallTime last_evaluation;
    std::uint64_t iterations = 0, missed = 0, evaluations = 0, failures = 0;
  };

  void state_saved(WallTime at, Nanoseconds took) {
    saved_at = at;
    save_duration = took;
  }
  void state_save_failed() { ++save_errors; }
  void state_was_corrupt() { ++corrupt_states; }

  std::map<std::string, Group> groups;  ///< by "FILE;GROUP", as Prometheus' label rule_group has it
  std::size_t pending = 0, firing = 0, unknown = 0;
  std::uint64_t template_failures = 0, save_errors = 0, corrupt_states = 0;
  WallTime saved_at;
  Nanoseconds save_duration{};
};

}  // namespace qw
