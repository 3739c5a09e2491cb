#pragma once
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "config/target_template.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/targets/discovery/failure.hpp"
#include "daemon/targets/discovery/pod_feeds.hpp"

namespace qw::members {

inline constexpr std::size_t kMaxGroups = 500;

/// An entry with `group_by`, and the targets that it stands for.
struct Template {
  TargetId id;
  config::TargetConfig config;
  /// By label value. `target` is the last usable one, also while there is a problem.
  std::map<std::string, config::GroupTarget> groups = {};
  std::vector<Failure> failures = {};  ///< as last reported
  bool timed_out = false;              ///< reading the groups must be repeated
};

/// Whether a probe can be made from the target. One group's invalid CA file must not affect the others.
using CheckTarget = std::function<Result<void>(const config::TargetConfig&)>;

/// Reads the target of each group that the feeds have now, and appends the usable ones to `targets`. `before`
/// is the same template in the previous configuration, or null.
Task<void> expand(const Tools& tools, Template& from, const Template* before, const Feeds& feeds,
                  const CheckTarget& check, std::vector<config::TargetConfig>& targets);

/// Whether expand() would give another result, because of the Pods or because a secret has changed.
Task<bool> is_outdated(const Tools& tools, const Template& from, const Feeds& feeds, bool check_files);

/// The failures of the template's feeds and groups. They are one alert, not one per target.
std::vector<Failure> failures_of(const Template& from, const Feeds& feeds, const Clock& clock);

}  // namespace qw::members
