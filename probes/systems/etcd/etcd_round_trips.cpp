#include "probes/systems/etcd/etcd_round_trips.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace qw::probes {
namespace {

/// While a peer fails its probes, etcd adds the last average every 5 s instead.
constexpr Nanoseconds kHealthyProberPeriod = std::chrono::seconds(30);
/// /metrics is read in every round around an election, and most of those readings have no new probes.
constexpr Nanoseconds kShortestReadingGap = std::chrono::seconds(25);
constexpr double kLongestProbeSeconds = 60;

struct BucketRange {
  double lower = 0, upper = 0;
  bool contains(double value) const { return lower <= value && value <= upper; }
};

/// The bounds of the new observations from the `first` to the `last`, counted from 1 in ascending order.
BucketRange range_of_observations(const wire::EtcdPeerHistogram& before, const wire::EtcdPeerHistogram& after,
                                  double first, double last) {
  BucketRange range;
  for (const auto& [bound, count] : after.buckets) {
    const auto earlier = before.buckets.find(bound);
    const auto added = count - (earlier == before.buckets.end() ? 0 : earlier->second);
    if (added < first) range.lower = bound;
    range.upper = bound;
    if (added >= last) break;
  }
  return range;
}

}  // namespace

std::optional<Nanoseconds> etcd_round_trip(const wire::EtcdPeerHistogram& before,
                                           const wire::EtcdPeerHistogram& after, Nanoseconds elapsed,
                                           int new_connection_trips) {
  const auto per_prober = (after.count() - before.count()) / 2;
  const auto expected = static_cast<double>((elapsed / kHealthyProberPeriod) + 1);
  if (per_prober < 1 || per_prober > expected || per_prober != std::floor(per_prober)) return std::nullopt;
  const auto both = (after.sum_seconds - before.sum_seconds) / per_prober;
  if (both <= 0 || both > kLongestProbeSeconds) return std::nullopt;

  const auto reused = range_of_observations(before, after, 1, per_prober);
  const auto connecting = range_of_observations(before, after, per_prober + 1, 2 * per_prober);
  // On a fast network, the work of a handshake outweighs its round trips, and no number of them fits.
  auto value = std::clamp(both / (1 + new_connection_trips), reused.lower, reused.upper);
  for (const int trips : {new_connection_trips, 3, 4, 2, 1}) {
    const auto candidate = both / (1 + trips);
    if (!reused.contains(candidate) || !connecting.contains(candidate * trips)) continue;
    value = candidate;
    break;
  }
  return std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>(std::min(value, both)));
}

void EtcdRoundTrips::add_facts(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster, Facts& into) {
  // A second address of the same server has no claim.
  std::map<std::uint64_t, std::size_t> index_by_id;
  for (const auto& answer : answers) {
    if (answer.members.value)
      has_peer_tls_ = std::ranges::any_of(answer.members.value->members, &wire::EtcdMember::has_peer_tls);
    if (answer.vars.value &&
        std::ranges::count(into.claims, cluster.name(answer.index), &LeadershipClaim::member) > 0)
      index_by_id.emplace(answer.vars.value->id, answer.index);
  }

  for (const auto& answer : answers) {
    const auto now = answer.asked.received;
    auto& reading = readings_[answer.index];
    if (answer.peer_times.empty() || (!reading.peers.empty() && now - reading.at < kShortestReadingGap))
      continue;
    const auto before = std::exchange(reading, {.at = now, .peers = answer.peer_times});
    if (std::ranges::none_of(index_by_id, [&](const auto& entry) { return entry.second == answer.index; }))
      continue;
    for (const auto& [id, histogram] : reading.peers) {
      const auto earlier = before.peers.find(id);
      const auto peer = index_by_id.find(id);
      if (earlier == before.peers.end() || peer == index_by_id.end()) continue;
      const auto value = etcd_round_trip(earlier->second, histogram, now - before.at, has_peer_tls_ ? 3 : 2);
      if (value)
        into.member_round_trips.push_back({.member = cluster.name(answer.index),
                                           .peer = cluster.name(peer->second),
                                           .source = "peer_probe",
                                           .value = *value});
    }
  }
}

}  // namespace qw::probes
