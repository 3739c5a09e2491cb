#pragma once
#include <span>
#include <vector>

#include "daemon/alerting/causes/dependencies.hpp"

namespace qw::causes {

/// How the successes that depend on a suspect relate to the failures, from the best case for a claim.
enum class Doubt : std::uint8_t {
  none,
  waiting,     ///< a recent success is older than a failure, so its next result will decide
  recovering,  ///< a success is newer than a failure, which may be out of date
};

struct Suspect {
  Resource resource;
  Doubt doubt = Doubt::none;
};

/// One fault. It points into the observations.
struct Diagnosis {
  std::vector<Suspect> suspects;  ///< each of them explains all of `failures`; in order of resource
  std::vector<const Observation*> failures;

  /// The first suspect of the type, or null.
  const Resource* find(Resource::Type type) const;
};

/// Finds the smallest set of resources that explains the failures and that no success contradicts. Pure.
std::vector<Diagnosis> locate(std::span<const Observation* const> observations, const Site& site);

}  // namespace qw::causes
