#include "probes/signals/leadership/side_history.hpp"

#include <algorithm>
#include <utility>

#include "probes/signals/leadership/quorum.hpp"
#include "probes/signals/leadership/side_data.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kRoundsOfEvidence = 3;

SideEvidence::State state_of_side(const Member* member, const Replication& replication) {
  using enum SideEvidence::State;
  if (member != nullptr && member->claims()) return leading;
  if (member == nullptr || !member->denies()) return unreachable;
  const bool has_source = member->said.follows || member->said.hears_leader;
  return has_source && !replication.activity_of(member->name).is_link_down ? following : stopped;
}

/// A Sentinel: it elects the leader of a system that cannot elect one itself.
bool is_failover_manager(const Member& member, const Traits& traits) {
  return traits.fencing == Fencing::unfenced && member.votes() && !member.may_lead();
}

void find_side_support(SideHistory::Side& side, const Roster& roster, const Traits& traits,
                       const Replication& replication) {
  auto& evidence = side.evidence;
  const auto activity = replication.activity_of(side.member);
  evidence.followers = side.listed.count(activity.unprobed_replicas, activity.position);
  unsigned managers = 0, configured = 0, naming = 0;
  bool is_being_replaced = false;
  for (const auto& member : roster.members()) {
    const bool follows = member.denies() && member.said.follows == side.member;
    if (member.name == side.member) evidence.holds_lock = member.holds_lock;
    if (is_failover_manager(member, traits)) {
      ++managers;
      configured = std::max(configured, member.voters);
      // Only one Sentinel runs a failover. The others name the old primary until they receive the result.
      is_being_replaced |= follows && (member.said.campaigning || member.said.handing_over);
      if (follows && member.said.hears_leader) ++naming;
    } else if (follows && !replication.activity_of(member.name).is_link_down) {
      evidence.followers = evidence.followers.value_or(0) + 1;
    } else if (member.denies() && !member.said.follows && !member.said.names_leader &&
               evidence.followers == 0U) {
      evidence.followers.reset();
    }
  }
  if (managers > 0)
    evidence.is_named = !is_being_replaced && naming >= majority(std::max(managers, configured));
}

void compare_with_rival(SideHistory::Side& side, std::string_view rival_name, const Roster& roster,
                        const Replication& replication) {
  auto& evidence = side.evidence;
  const auto* const member = roster.find(side.member);
  const auto* const rival = roster.find(rival_name);
  evidence.unshared.reset();
  if (member == nullptr || rival == nullptr) return;
  evidence.unshared = find_unshared_data(*member, *rival, replication);
  evidence.peak_connections = std::max(evidence.peak_connections, member->connections);

  // A member that has never responded may be a Sentinel. A sharded cluster keeps the leader with the newer
  // epoch.
  const bool has_manager =
      member->is_managed || !std::ranges::all_of(roster.members(), &Member::known) ||
      (!member->said.scope.empty() && member->said.tenure.epoch <= rival->said.tenure.epoch);
  evidence.may_be_demoted = has_manager && !evidence.is_named.has_value() && !evidence.holds_lock.has_value();
}

void track_side_traffic(SideHistory::Side& side, ClientWrites writes) {
  using enum SideEvidence::Traffic;
  (side.measured <<= 1U).set(0, writes != ClientWrites::possible);
  (side.written <<= 1U).set(0, writes == ClientWrites::some);
  if (side.written.any()) {
    side.evidence.traffic = side.written.count() >= kRoundsOfEvidence ? steady : occasional;
  } else {
    const auto latest = side.measured << (side.measured.size() - kRoundsOfEvidence);
    side.evidence.traffic = latest.count() == kRoundsOfEvidence ? idle : unknown;
  }
}

/// A failover manager sends no clients to a side that it does not name, but its own messages extend the log.
bool has_no_client_writes(const SideEvidence& side, const SideEvidence& other) {
  return side.since_fork == ClientWrites::none ||
         (side.since_fork == ClientWrites::possible && other.is_named == true);
}

}  // namespace

void SideHistory::update(const Roster& roster, const Traits& traits, const Replication& replication,
                         std::string_view replaced) {
  using enum SideEvidence::State;
  if (std::ranges::count(sides_, SplitAdvice::rejoined, &Side::advice) > 0) return;
  const auto other_than = [this](const Side& side) -> const Side& {
    return &side == &sides_.front() ? sides_.back() : sides_.front();
  };
  for (auto& side : sides_) {
    auto& evidence = side.evidence;
    evidence.state = state_of_side(roster.find(side.member), replication);
    find_side_support(side, roster, traits, replication);
    const auto& rival = other_than(side).member;
    compare_with_rival(side, rival, roster, replication);
    auto activity = replication.activity_of(side.member);
    // A consensus log also grows without clients, so it can only show that a side is idle.
    if (activity.is_source && std::exchange(side.position, activity.position) == activity.position &&
        traits.fencing == Fencing::fenced)
      activity.in_round = ClientWrites::none;
    evidence.has_log = activity.has_position || side.position.has_value();
    // A former leader without data has nothing to save.
    if (evidence.state == stopped && !evidence.has_log) evidence.state = following;

    // A write check writes while it sees only one leader.
    track_side_traffic(side, both_were_leaders_ ? activity.in_round : ClientWrites::possible);
    if (!activity.is_source) continue;
    if (replication.diverged(rival, side.member)) side.own_log = activity.after_fork;
    if (side.own_log || replaced == rival) {
      evidence.since_fork = activity.as_leader;
    } else if (replication.diverged(side.member, rival) == 0U) {
      evidence.since_fork = ClientWrites::none;
    } else if (!is_first_round_) {  // The writes of the first round may precede the fork.
      evidence.since_fork = std::max(evidence.since_fork, activity.in_round);
    }
  }
  is_first_round_ = false;
  both_were_leaders_ = sides_.front().evidence.state == leading && sides_.back().evidence.state == leading;

  const auto leaders = static_cast<unsigned>(std::ranges::count_if(roster.members(), &Member::claims));
  for (auto& side : sides_) {
    const auto& other = other_than(side).evidence;
    side.advice = advise_side(side.evidence, other, leaders);
    side.description =
        side.advice == SplitAdvice::kept ? "was kept" : describe_side(side.evidence, other, traits.fencing);
    side.cells = tabulate_side(side.evidence, other, traits.fencing);
    if (side.advice != SplitAdvice::save && side.advice != SplitAdvice::rejoined) continue;
    if (other.state == stopped || other.state == following) continue;  // A third member took over.
    lost_by_promoted_ = side.own_log;
    if (side.own_log && has_no_client_writes(side.evidence, other)) lost_by_promoted_ = 0;
  }
}

}  // namespace qw::signals
