#include "probes/signals/leadership/isolation.hpp"

#include <algorithm>
#include <chrono>

#include "probes/signals/leadership/quorum.hpp"

namespace qw::signals {
namespace {

/// Redis replicas acknowledge every second, and PostgreSQL standbys after every flush.
constexpr Nanoseconds kAcknowledgedWithin = std::chrono::seconds(3);

unsigned count_members(const Roster& roster, const auto& matches) {
  return static_cast<unsigned>(std::ranges::count_if(roster.members(), matches));
}

/// Any other failure is a reply from the member's host, which is therefore not cut off.
bool is_cut_off(const Member& member) {
  return member.failed() &&
         (member.failure == ErrorKind::timeout || member.failure == ErrorKind::unreachable);
}

bool works_in_minority(const ClusterView& view) {
  const auto peers = std::ranges::count(view.peers, PeerState::alive, &PeerView::state);
  const auto alive = view.alive.value_or(1 + static_cast<unsigned>(peers));
  return view.accepts_writes.value_or(true) && 2 * alive < view.nodes.value_or(0);
}

/// A majority of the voters has already chosen another leader, which this daemon cannot reach. Just after a
/// failover, voters still name the old leader, but they no longer reach it either.
bool is_outvoted(const Roster& roster, unsigned voters) {
  return count_members(roster, [&roster](const Member& member) {
           const auto* name = member.votes() && member.said.hears_leader ? member.names() : nullptr;
           const auto* named = name != nullptr ? roster.find(*name) : nullptr;
           return named != nullptr && is_cut_off(*named);
         }) >= majority(voters);
}

bool has_lost_voters(const Roster& roster, const Standing& standing) {
  if (!standing.failures_tolerated) return false;
  const int available =
      *standing.failures_tolerated + static_cast<int>(count_needed(roster, standing.voters));
  const auto away = count_members(
      roster, [](const Member& member) { return is_cut_off(member) && (member.votes() || !member.known); });
  return std::cmp_less(available, majority(standing.voters)) && away >= majority(standing.voters);
}

}  // namespace

void Isolation::begin() {
  std::erase_if(replicas_, [](const auto& entry) { return !entry.second.current; });
  for (auto& [names, replica] : replicas_) replica.current = false;
  in_minority_.clear();
}

void Isolation::observe(const Facts& facts) {
  if (facts.traits.fencing == Fencing::fenced) return;
  for (const auto& position : facts.positions) {
    if (position.role == Role::replica && position.reported_by != position.member)
      note_acknowledgement(position, facts);
  }
  if (facts.unanswered.empty()) return;
  for (const auto& view : facts.views) {
    if (view.nodes && (view.alive || view.lists_peers)) in_minority_[view.member] = works_in_minority(view);
  }
}

/// A leader keeps listing a lost replica until its own timeout, by default a minute. The replica's position
/// stops long before that.
void Isolation::note_acknowledgement(const ReplicaPosition& replica, const Facts& facts) {
  const bool behind = std::ranges::any_of(facts.positions, [&replica](const ReplicaPosition& own) {
    return own.member == replica.reported_by && own.role == Role::leader && own.position > replica.position;
  });
  auto& known = replicas_[{replica.reported_by, replica.member}];
  if (std::exchange(known.position, replica.position) != replica.position) known.behind_since.reset();
  if (behind && !known.behind_since) known.behind_since = replica.asked.received;
  const bool stalled = known.behind_since && replica.asked.sent - *known.behind_since >= kAcknowledgedWithin;
  known.in_contact = replica.link != Link::down && !stalled;
  known.current = true;
}

unsigned Isolation::count_in_contact(const std::string& leader) const {
  return static_cast<unsigned>(std::ranges::count_if(replicas_, [&leader](const auto& entry) {
    return entry.first.first == leader && entry.second.current && entry.second.in_contact;
  }));
}

/// The members that could be promoted, and that neither this daemon nor the leader reaches.
unsigned Isolation::count_lost_replicas(const Roster& roster, const Member& leader,
                                        const Traits& traits) const {
  const auto follows = [&leader](const Member& member) { return member.said.follows == leader.name; };
  if (!leader.said.lists_replicas) {
    if (traits.own_host.empty() || traits.own_host != host_of(leader.name)) return 0;
    return count_members(roster, [&](const Member& member) {
      return is_cut_off(member) && member.may_lead() && follows(member);
    });
  }
  const auto in_contact = count_in_contact(leader.name);
  // A member that has never responded may be a witness, or a listed replica under another name.
  const auto cut_off = count_members(roster, [in_contact](const Member& member) {
    return is_cut_off(member) && member.may_lead() && (member.known || in_contact == 0);
  });
  // The leader may know its replicas by other names, so they are matched by number.
  const auto responding = count_members(roster, [&](const Member& member) {
    return member.answered && member.may_lead() && follows(member) && member.said.hears_leader;
  });
  return cut_off - std::min(cut_off, in_contact - std::min(in_contact, responding));
}

bool Isolation::is_isolated(const Roster& roster, const Standing& standing, const Traits& traits) const {
  const auto& leader = *standing.leader;
  if (traits.fencing == Fencing::fenced || leader.said.fences_itself) return false;
  // If every member responds, a second leader would be seen.
  if (std::ranges::none_of(roster.members(), is_cut_off)) return false;
  if (const auto view = in_minority_.find(leader.name); view != in_minority_.end()) return view->second;
  const auto lost = count_lost_replicas(roster, leader, traits);
  if (standing.voters > 0) {
    if (is_outvoted(roster, standing.voters)) return true;
    // If unlisted voters leave the quorum unknown, the replicas are the only evidence.
    if (standing.failures_tolerated || !depends_on_unlisted_voters(roster, standing.voters))
      return lost > 0 && has_lost_voters(roster, standing);
  }
  // Half is not enough: to the primary of a pair, a reboot of its replica resembles a partition.
  return 2 * lost >
         count_members(roster, [](const Member& member) { return member.looks > 0 && member.may_lead(); });
}

bool is_unchecked(const Member& member, const Roster& roster, const Standing& standing,
                  const Traits& traits) {
  if (!member.failed() || !member.may_lead()) return false;
  if (member.failure == ErrorKind::refused) {
    // A server that still feeds a replica is running, although it refuses the daemon.
    return traits.fencing == Fencing::unfenced &&
           std::ranges::any_of(roster.members(), [&](const Member& replica) {
             return replica.denies() && replica.may_lead() && replica.said.hears_leader &&
                    replica.said.follows == member.name;
           });
  }
  // In a fenced system only voters lead. If all of them are known, this is a broker or a client.
  return member.known || traits.fencing == Fencing::unfenced || standing.voters == 0 ||
         count_members(roster, &Member::votes) < standing.voters;
}

}  // namespace qw::signals
