#include "probes/signals/round_trip/safety_margin.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "probes/signals/round_trip/margin_metrics.hpp"

namespace qw::signals {
namespace {

using enum MetricType;

constexpr MetricFamily kElectionTimeout{
    "quorumwatch_election_timeout_seconds", gauge,
    "Election timeout, as reported by the target or set in the configuration.", ""};
constexpr MetricFamily kHeartbeat{
    "quorumwatch_heartbeat_interval_seconds", gauge,
    "The leader's heartbeat interval, as reported by the target or set in the configuration.", ""};
constexpr const MetricFamily* kFamilies[] = {&kElectionTimeout, &kElectionMargin, &kHeartbeat,
                                             &kHeartbeatMargin};

/// MongoDB reports whole milliseconds, so a time can be 0.
constexpr Nanoseconds kShortestRoundTrip = std::chrono::microseconds(100);

/// Consul's coordinates are a model, which one slow server distorts for all pairs.
constexpr std::string_view kEstimatedSource = "coordinates";

using PairsByPeer = std::map<std::string_view, const MemberPair*>;

/// The servers' own time counts before that of the mesh, because the cluster may use another network. If both
/// ends have measured a pair, the member's own measurement counts.
std::map<std::string_view, PairsByPeer> pairs_by_member(std::span<const MemberPair> pairs, bool estimates) {
  std::map<std::string_view, PairsByPeer> out;
  const auto add = [&out](std::string_view member, std::string_view peer, const MemberPair& pair) {
    const auto rank = [member](const MemberPair& one) {
      return std::pair(one.source != kMeshSource, one.member == member);
    };
    auto& kept = out[member].try_emplace(peer, &pair).first->second;
    if (rank(pair) > rank(*kept)) kept = &pair;
  };
  for (const auto& pair : pairs) {
    if ((pair.source == kEstimatedSource) != estimates) continue;
    add(pair.member, pair.peer, pair);
    add(pair.peer, pair.member, pair);
  }
  return out;
}

/// The pair that limits a voter, or null. The nearest majority is used instead of the furthest peer, so that
/// one distant member does not lower the margin of all the others.
const MemberPair* limiting_pair(const PairsByPeer& pairs, std::string_view leader, const auto& voters) {
  std::vector<const MemberPair*> to_voters;
  for (const auto& [peer, pair] : pairs) {
    if (voters.contains(peer)) to_voters.push_back(pair);
  }
  std::ranges::sort(to_voters, {}, &MemberPair::value);
  const auto* const to_majority = to_voters.empty() ? nullptr : to_voters[(to_voters.size() - 1) / 2];

  const auto to_leader = pairs.find(leader);
  if (to_leader == pairs.end()) return to_majority;
  return to_majority != nullptr && to_majority->value > to_leader->second->value ? to_majority
                                                                                 : to_leader->second;
}

}  // namespace

void SafetyMargin::begin() {
  election_timeout_.reset();
  heartbeat_interval_.reset();
  voters_.clear();
}

void SafetyMargin::observe(const Facts& facts) {
  const auto& traits = facts.traits;
  if (traits.election_timeout) election_timeout_ = traits.election_timeout;
  if (traits.heartbeat_interval) heartbeat_interval_ = traits.heartbeat_interval;
  if (!election_timeout_ && !heartbeat_interval_) return;
  for (const auto& claim : facts.claims) {
    if (claim.votes) voters_.insert_or_assign(claim.member, claim.follows.value_or(""));
  }
}

void SafetyMargin::report(std::span<const MemberPair> pairs, Samples& out) const {
  if (election_timeout_) out.add(kElectionTimeout, seconds(*election_timeout_));
  if (heartbeat_interval_) out.add(kHeartbeat, seconds(*heartbeat_interval_));
  if (voters_.empty()) return;
  // An estimate has its own series, so that it never replaces a measurement.
  for (const bool estimates : {false, true}) {
    for (const auto& [member, own_pairs] : pairs_by_member(pairs, estimates)) {
      const auto voter = voters_.find(member);
      const auto* const pair =
          voter == voters_.end() ? nullptr : limiting_pair(own_pairs, voter->second, voters_);
      if (pair == nullptr) continue;
      write_margins({.election = election_timeout_, .heartbeat = heartbeat_interval_}, voter->first,
                    pair->source, std::max(pair->value, kShortestRoundTrip), out);
    }
  }
}

std::span<const MetricFamily* const> SafetyMargin::families() {
  return kFamilies;
}

}  // namespace qw::signals
