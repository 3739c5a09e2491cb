#include "daemon/alerting/causes/locate.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "daemon/alerting/causes/cover.hpp"

namespace qw::causes {
namespace {

/// A target with a long interval must not delay a cause with a reply from before the fault.
constexpr Nanoseconds kOwnReplyIsRecent = std::chrono::seconds(8);
/// A peer's observation and a replica's progress are known one round later.
constexpr Nanoseconds kReportIsRecent = std::chrono::seconds(13);
/// When a whole host fails or returns, its endpoints follow one by one within these times.
constexpr Nanoseconds kHostFails = std::chrono::seconds(12);
constexpr Nanoseconds kHostReturns = std::chrono::seconds(30);

/// When a resource is known to have worked.
struct Proof {
  SteadyTime since = SteadyTime::max();
  SteadyTime at = SteadyTime::min();
  bool is_recent = false;
};

/// Nothing if the proof contradicts that the resource produced the failure.
std::optional<Doubt> weigh(const Resource& resource, const Proof& proof, const Observation& failure,
                           const Site& site) {
  if (site.single_round) return proof.is_recent ? std::nullopt : std::optional(Doubt::none);
  const bool is_newer = proof.since > failure.since;
  Nanoseconds needed{};
  if (resource.type == Resource::Type::host) needed = is_newer ? kHostReturns : kHostFails;
  if (std::min(proof.at, failure.at) - std::max(proof.since, failure.since) >= needed) return std::nullopt;
  if (proof.at < failure.since && !proof.is_recent) return Doubt::none;
  return is_newer ? Doubt::recovering : Doubt::waiting;
}

std::map<Resource, Proof> find_proofs(std::span<const Observation* const> observations,
                                      const Dependencies& dependencies, const Site& site) {
  std::map<Resource, Proof> proofs;
  for (const auto* observation : observations) {
    const bool is_own_probe = observation->origin.empty() && observation->reporter.empty();
    const bool is_recent =
        site.now - observation->at <= (is_own_probe ? kOwnReplyIsRecent : kReportIsRecent) ||
        (site.single_round && is_own_probe);
    for (const auto& resource : dependencies.proven_by(*observation)) {
      auto& proof = proofs[resource];
      proof.since = std::min(proof.since, observation->since);
      proof.at = std::max(proof.at, observation->at);
      proof.is_recent = proof.is_recent || is_recent;
    }
  }
  return proofs;
}

/// The failures and the resources that can explain them.
struct Explanations {
  std::vector<const Observation*> failures;
  std::vector<std::vector<Suspect>> suspects;  ///< by failure
  std::vector<Resource> resources;  ///< sorted, so that the order of the observations does not matter

  std::uint32_t number_of(const Resource& resource) const {
    return static_cast<std::uint32_t>(std::ranges::lower_bound(resources, resource) - resources.begin());
  }
  Doubt doubt_about(const Resource& resource, const Numbers& explained) const {
    auto least = Doubt::recovering;
    for (const auto failure : explained) {
      const auto& all = suspects[failure];
      least = std::min(least, std::ranges::find(all, resource, &Suspect::resource)->doubt);
    }
    return least;
  }
};

Explanations explain(std::span<const Observation* const> observations, const Site& site) {
  const Dependencies dependencies(observations, site);
  const auto proofs = find_proofs(observations, dependencies, site);
  Explanations out;
  std::set<Resource> resources;
  for (const auto* failure : observations) {
    if (!failure->failed()) continue;
    out.failures.push_back(failure);
    auto& suspects = out.suspects.emplace_back();
    for (const auto& resource : dependencies.suspects_of(*failure)) {
      const auto proof = proofs.find(resource);
      const auto doubt = proof == proofs.end() ? Doubt::none : weigh(resource, proof->second, *failure, site);
      if (!doubt) continue;
      suspects.push_back({.resource = resource, .doubt = *doubt});
      resources.insert(resource);
    }
  }
  out.resources.assign(resources.begin(), resources.end());
  return out;
}

}  // namespace

const Resource* Diagnosis::find(Resource::Type type) const {
  const auto found =
      std::ranges::find(suspects, type, [](const Suspect& suspect) { return suspect.resource.type; });
  return found == suspects.end() ? nullptr : &found->resource;
}

std::vector<Diagnosis> locate(std::span<const Observation* const> observations, const Site& site) {
  const auto explanations = explain(observations, site);
  std::vector<Numbers> suspects;
  for (const auto& of_failure : explanations.suspects) {
    auto& numbers = suspects.emplace_back();
    for (const auto& suspect : of_failure) numbers.push_back(explanations.number_of(suspect.resource));
    std::ranges::sort(numbers);
    numbers.erase(std::ranges::unique(numbers).begin(), numbers.end());
  }
  std::vector<Diagnosis> out;
  for (const auto& pick : smallest_cover(suspects, explanations.resources.size())) {
    auto& diagnosis = out.emplace_back();
    for (const auto number : pick.alternatives) {
      const auto& resource = explanations.resources[number];
      diagnosis.suspects.push_back(
          {.resource = resource, .doubt = explanations.doubt_about(resource, pick.failures)});
    }
    for (const auto number : pick.failures) diagnosis.failures.push_back(explanations.failures[number]);
  }
  return out;
}

}  // namespace qw::causes
