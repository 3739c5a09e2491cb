#include "daemon/core/model/blind_spots.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/unlisted_replicas.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw {
namespace {

struct BlindSpotNames {
  std::string_view id, title;
};
/// In the order of BlindSpot::Kind.
constexpr std::array<BlindSpotNames, 6> kBlindSpotNames{
    {{.id = "unlisted_replicas", .title = "unlisted replica"},
     {.id = "unlisted_voters", .title = "unlisted voter"},
     {.id = "silent_hosts", .title = "host never replied"},
     {.id = "unknown_election_timeout", .title = "unknown election timeout"},
     {.id = "missing_permission", .title = "missing permission"},
     {.id = "unverified_writes", .title = "unverified writes"}}};

std::string describe_unlisted_replicas(const Facts& facts) {
  const auto [unlisted, unmatched] = find_unlisted_replicas(facts);
  if (unlisted.size() <= unmatched) return {};

  const auto count = unlisted.size() - unmatched;
  return fmt::format(
      "The target does not list {}the replica{} {}, so a promotion or a split brain would go unnoticed. Add "
      "{} to "
      "`members`.",
      unmatched == 0 ? "" : fmt::format("{} of ", count), unlisted.size() == 1 ? "" : "s",
      name_some(unlisted), count == 1 ? "its address" : "their addresses");
}

std::string describe_voters(const Facts& facts) {
  const auto hint = describe_unlisted_voters(facts.warnings);
  return hint.empty() ? "" : fmt::format("Not every voter is probed: {}.", hint);
}

std::string describe_silent_hosts(const Facts& facts) {
  for (const auto& reading : facts.readings) {
    if (reading.family->name == metric::kMeshPeers) return reading.detail;
  }
  return {};
}

std::string describe_election_timeout(const Round& round) {
  const auto& facts = *round.facts;
  const auto advice = system_profile(round.target.system).unmeasured.election_timeout;
  if (advice.empty() || facts.traits.election_timeout || facts.responded.size() < 2) return {};
  return fmt::format("The election timeout is unknown, so it is not compared with the round-trip time. {}",
                     advice);
}

std::string describe_missing_permissions(const Facts& facts) {
  std::set<std::string_view> texts;
  for (const auto& warning : facts.warnings) {
    if (warning.part == kMissingPermission) texts.insert(warning.text);
  }
  return texts.empty() ? "" : fmt::format("Some faults would go unnoticed: {}.", fmt::join(texts, "; "));
}

std::string describe_unverified_writes(const Facts& facts) {
  if (facts.traits.observes_writes) return {};
  const auto reason = why_unverified(facts, Operation::write);
  return reason.empty() ? "" : fmt::format("Writes are not verified: {}.", reason);
}

}  // namespace

std::string_view BlindSpot::id() const {
  return kBlindSpotNames.at(std::to_underlying(kind)).id;
}

std::string_view BlindSpot::title() const {
  return kBlindSpotNames.at(std::to_underlying(kind)).title;
}

std::vector<BlindSpot> blind_spots(const Round& round) {
  if (!round.success) return {};
  using enum BlindSpot::Kind;
  const auto& facts = *round.facts;
  std::vector<BlindSpot> out{
      {.kind = unlisted_replicas, .advice = describe_unlisted_replicas(facts)},
      {.kind = unlisted_voters, .advice = describe_voters(facts)},
      {.kind = silent_hosts, .advice = describe_silent_hosts(facts)},
      {.kind = unknown_election_timeout, .advice = describe_election_timeout(round)},
      {.kind = BlindSpot::Kind::missing_permission, .advice = describe_missing_permissions(facts)},
      {.kind = unverified_writes, .advice = describe_unverified_writes(facts)}};
  std::erase_if(out, [](const BlindSpot& spot) { return spot.advice.empty(); });
  return out;
}

}  // namespace qw
