#include "daemon/alerting/causes/peer_reach.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>

namespace qw::causes {
namespace {

/// Several polls of another daemon's observations.
constexpr Nanoseconds kPeerProbeValid = std::chrono::seconds(20);
/// Daemons share ages, which the transfer makes too young.
constexpr Nanoseconds kSharedTimeError = std::chrono::seconds(2);

/// By system, target and member.
using ProbeTimes = std::map<std::tuple<std::string_view, std::string_view, std::string_view>, SteadyTime>;

ProbeTimes recent_probe_successes(const Observations& shared, SteadyTime now) {
  ProbeTimes out;
  for (const auto& seen : shared) {
    // A peer shares a successful request only after it has fetched the failure, but a leader at once.
    const bool has_responded = !seen.failed() && (seen.step == Step::request || seen.step == Step::lead);
    if (!has_responded || !seen.reporter.empty() || now - seen.at > kPeerProbeValid) continue;
    auto& latest = out.try_emplace({seen.system, seen.target, seen.member}, seen.at).first->second;
    latest = std::max(latest, seen.at);
  }
  return out;
}

}  // namespace

ReachedMembers find_reached_by_peers(std::span<const TargetState* const> targets, const Observations& shared,
                                     SteadyTime now) {
  const auto successes = recent_probe_successes(shared, now);
  ReachedMembers out;
  for (const auto* target : targets) {
    for (const auto& member : target->members) {
      if (!member.unreachable) continue;
      const auto success = successes.find({target->id.system, target->id.name, member.name});
      // A probe from before the failure says nothing about a member that has just died.
      if (success != successes.end() && success->second > member.unreachable.since + kSharedTimeError)
        out.emplace(target->id, member.name);
    }
  }
  return out;
}

}  // namespace qw::causes
