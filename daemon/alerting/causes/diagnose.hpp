#pragma once
#include <span>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/dependencies.hpp"

namespace qw::causes {

/// A cause, and the failures that it explains.
struct Finding {
  Cause cause;  ///< without `since` and `affected`
  std::vector<const Observation*> failures;
  std::vector<Resource> suspects;
};

void absorb(Finding& into, const Finding& other);

/// The causes that the observations support. `before` has those of the previous call, because it takes less
/// evidence to keep a cause than to claim it. Pure.
std::vector<Finding> diagnose(std::span<const Observation* const> observations, const Site& site,
                              const Causes& before);

}  // namespace qw::causes
