#include "daemon/alerting/causes/member_links.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/facts.hpp"

namespace qw::causes {
namespace {

/// A replica may be busy with one large transaction for a few rounds.
constexpr Nanoseconds kReplicaStalls = std::chrono::seconds(15);
constexpr Nanoseconds kReplicaAttaches = std::chrono::minutes(2);
/// More reports from one member add nothing to a diagnosis.
constexpr std::size_t kMaxDeadPeers = 8;

void read_claim(const LeadershipClaim& claim, const Round& round, MemberState& member) {
  auto& standing = member.standing;
  standing.clustered = true;
  if (claim.claim == Claim::leader) member.last_led = round.started;
  // With scopes, a member leads some and follows in others.
  if (!claim.scope.empty()) return;
  member.may_lead = claim.may_lead;
  member.votes = claim.votes;
  standing.leads = standing.leads || claim.claim == Claim::leader;
  if (claim.follows && claim.claim != Claim::leader) standing.follows = *claim.follows;
  standing.hears_leader = claim.hears_leader;
  // A Sentinel campaigns in order to replace a leader, not because it is cut off from one.
  standing.lacks_leader = (claim.campaigning && claim.may_lead) || claim.refuses_clients;
}

void read_view(const ClusterView& view, const TargetState& target, Standing& standing) {
  standing.clustered = true;
  unsigned lost = 0;
  for (const auto& peer : view.peers) {
    if (peer.state != PeerState::dead && peer.state != PeerState::partitioned) continue;
    if (++lost > kMaxDeadPeers || peer.node.empty()) continue;
    const auto known = std::ranges::find(target.members, peer.node, &MemberState::node);
    if (known != target.members.end()) standing.dead_peers.push_back(known->name);
  }
  // Peers that everyone sees alive may be omitted, so the list alone cannot show that all are lost.
  const auto nodes = view.nodes.value_or(0);
  if (nodes > 2 && (view.alive == 1U || lost + 1 >= nodes)) standing.has_peers = false;
  if (view.alive > 1U) standing.has_peers = standing.has_peers.value_or(true);
  if (view.serving == false) standing.lacks_leader = true;
}

/// Returns the position of the leader.
std::optional<std::uint64_t> read_positions(TargetState& target, const Facts& facts) {
  const auto* const leader = target.leader();
  const auto head = std::ranges::find_if(facts.positions, [leader](const ReplicaPosition& position) {
    return leader != nullptr && position.role == Role::leader && position.member == leader->name &&
           position.scope.empty();
  });
  const bool has_head = head != facts.positions.end() && !head->lineage.empty();
  for (const auto& position : facts.positions) {
    auto* const member = position.role == Role::replica ? target.find(position.member) : nullptr;
    if (member == nullptr) continue;
    auto& standing = member->standing;
    standing.clustered = standing.replica = true;
    if (position.scope.empty() && !position.source.empty()) {
      standing.source = position.source;
      standing.announced = position.source_position;
    }
    if (position.link != Link::unknown)
      standing.link_up = standing.link_up.value_or(true) && position.link == Link::up;
    if (has_head && position.scope.empty() && position.lineage == head->lineage && !position.delay)
      standing.position = std::max(standing.position, std::optional(position.position));
  }
  return has_head ? std::optional(head->position) : std::nullopt;
}

/// A disconnected replica may no longer name its source. A voter chooses a new source by itself.
void follow_relay(MemberState& member, const TargetState& target) {
  const auto& standing = member.standing;
  if (standing.source.empty() && standing.follows.empty() && !member.votes) return;
  const auto* const source = target.find(standing.source);
  const bool is_relay = source != nullptr && !source->standing.leads && source->name != standing.follows;
  member.upstream.relay = is_relay ? source->name : "";
}

void follow_position(MemberState& member, std::optional<std::uint64_t> head, const Round& round) {
  auto& link = member.upstream;
  const auto& position = member.standing.position;
  const auto before = std::exchange(link.position, position);
  const auto read_before = std::exchange(link.read_at, round.started);
  if (position && before && *position > *before) link.advanced = read_before;
  // The link works if news of the source's writes arrives, even if the replica does not apply them.
  const auto& announced = member.standing.announced;
  const bool receives =
      std::exchange(link.announced, announced) < announced || (announced && announced >= head);
  if (!position || position != before || head <= position || receives || member.standing.only_receives)
    link.behind_since.reset();
  if (position && head > position && !link.behind_since) link.behind_since = round.started;
  link.is_stalled = link.behind_since && round.started - *link.behind_since >= kReplicaStalls;
}

void follow_upstream(MemberState& member, const Round& round) {
  auto& link = member.upstream;
  const auto& standing = member.standing;
  if (standing.leads) link = {};
  if (!standing.follows.empty() && standing.follows != link.leader) {
    if (!link.leader.empty() || member.led) link.attaching_since = round.started;
    link.leader = standing.follows;
    link.was_in_contact = false;
    link.advanced.reset();
    link.connected = {};
  }
  link.was_in_contact = link.was_in_contact || standing.hears_leader;
  // A replica's link state is more reliable than a missed heartbeat, and a witness has no link.
  const bool misses_heartbeats =
      !member.failure && !standing.link_up && link.was_in_contact && !standing.hears_leader;
  const bool is_lost =
      (standing.link_up == false && !standing.only_receives) || standing.lacks_leader || misses_heartbeats;
  if (is_lost) link.is_stalled = false;
  const bool is_broken = !standing.leads && (is_lost || link.is_stalled);
  link.connected.note(!is_broken && !standing.leads && (standing.hears_leader || standing.link_up == true),
                      round);
  if (link.attaching_since && (link.connected || round.started - *link.attaching_since > kReplicaAttaches))
    link.attaching_since.reset();
  link.broken.note(is_broken, round);
}

/// Whether members on at least two other hosts are on the side of another leader, and none on this one's.
bool is_deposed(const TargetState& target, const MemberState& leader) {
  std::string_view first_host;
  bool spans_hosts = false;
  for (const auto& other : target.members) {
    if (other.host == leader.host || other.failure) continue;
    if (other.standing.follows == leader.name) return false;
    if (!other.standing.leads && other.standing.follows.empty()) continue;
    if (first_host.empty()) first_host = other.host;
    spans_hosts = spans_hosts || other.host != first_host;
  }
  return spans_hosts;
}

}  // namespace

void update_member_links(TargetState& target, const Round& round) {
  const auto& facts = *round.facts;
  for (auto& member : target.members) member.standing = {};
  const auto with_member = [&target](const auto& list, auto read) {
    for (const auto& fact : list) {
      if (auto* member = target.find(fact.member)) read(fact, *member);
    }
  };
  with_member(facts.claims,
              [&](const auto& claim, MemberState& member) { read_claim(claim, round, member); });
  const auto head = read_positions(target, facts);
  with_member(facts.writers, [](const WriterState& writer, MemberState& member) {
    member.standing.only_receives = std::ranges::all_of(writer.channels, &ReplicationChannel::receives) &&
                                    !std::ranges::all_of(writer.channels, &ReplicationChannel::applies);
  });
  with_member(facts.memberships, [](const Membership& membership, MemberState& member) {
    if (membership.voters > 2 && membership.heard_from && membership.scope.empty())
      member.standing.has_peers = *membership.heard_from > 1;
  });
  with_member(facts.views, [](const ClusterView& view, MemberState& member) { member.node = view.node; });
  with_member(facts.views,
              [&](const auto& view, MemberState& member) { read_view(view, target, member.standing); });

  const auto leaders =
      std::ranges::count_if(target.members, [](const auto& member) { return member.standing.leads; });
  for (auto& member : target.members) {
    const auto& standing = member.standing;
    member.was_clustered = member.was_clustered || standing.clustered;
    follow_relay(member, target);
    const auto* const relay = target.find(member.upstream.relay);
    follow_position(member, relay != nullptr ? relay->standing.position : head, round);
    // A replica that was promoted while in contact with its leader is alone, but was not cut off.
    auto& link = member.upstream;
    const bool is_rival = leaders > 1 && standing.leads;
    const bool broke_away = is_rival && (member.led ? link.was_in_contact : link.connected.rounds > 0);
    follow_upstream(member, round);
    if (standing.leads) link.was_in_contact = broke_away;
    member.with_peers.note(standing.has_peers == true, round);
    member.without_peers.note(standing.has_peers == false, round);
    member.sees_dead.note(!standing.dead_peers.empty(), round);
    member.deposed.note(is_rival && !broke_away && is_deposed(target, member), round);
    if (!member.failure) member.led = standing.leads;
  }
}

const MemberState* find_upstream(const TargetState& target, const MemberState& member) {
  // A voter exchanges heartbeats with the leader, wherever its data comes from.
  const bool misses_leader = member.votes && !member.standing.hears_leader;
  if (!member.upstream.relay.empty() && !misses_leader) return target.find(member.upstream.relay);
  if (!member.standing.follows.empty()) return target.find(member.standing.follows);
  // A replica that has lost its link often no longer names its leader.
  if (const auto* leader = target.leader()) return leader == &member ? nullptr : leader;
  if (const auto* last = target.find(member.upstream.leader))
    return last->failure || last->standing.leads ? last : nullptr;
  const auto is_missing = [](const MemberState& peer) { return peer.failure.has_value(); };
  if (member.failure || std::ranges::count_if(target.members, is_missing) != 1) return nullptr;
  return &*std::ranges::find_if(target.members, is_missing);
}

}  // namespace qw::causes
