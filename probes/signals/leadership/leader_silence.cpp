#include "probes/signals/leadership/leader_silence.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

constexpr unsigned kRoundsOfSteadyWrites = 3;
/// More than the write check adds to a log in one round. Those writes also end if only the daemon is cut off.
constexpr std::uint64_t kBytesOfClientWrites = 512;
/// A link that outlasts this receives heartbeats. MySQL has the longest default timeout, 60 s.
constexpr Nanoseconds kLongestDeadLink = std::chrono::seconds(70);

bool has_client_writes(const Facts& facts, std::uint64_t replicated) {
  return replicated > 0 &&
         std::ranges::any_of(facts.positions, [replicated](const ReplicaPosition& position) {
           return position.role == Role::leader &&
                  (position.writes == ClientWrites::some ||
                   (position.writes == ClientWrites::possible && replicated >= kBytesOfClientWrites));
         });
}

std::map<std::string, std::uint64_t> own_replica_positions(const Facts& facts) {
  std::map<std::string, std::uint64_t> positions;
  for (const auto& replica : facts.positions) {
    if (replica.role == Role::replica && replica.reported_by == replica.member && !replica.lineage.empty())
      positions[replica.member] = replica.position;
  }
  // A position that is derived from GTIDs never passes the last one that the leader has reported.
  for (const auto& writer : facts.writers) {
    const auto found = positions.find(writer.member);
    if (found == positions.end() || !writer.transactions_known) continue;
    found->second = 0;
    for (const auto& range : writer.transactions) found->second += range.last - range.first + 1;
  }
  return positions;
}

/// Voters, such as Sentinels, exchange frequent heartbeats with the leader.
bool is_voter_in_contact(const LeadershipClaim& claim) {
  return claim.votes && claim.hears_leader;
}

}  // namespace

std::uint64_t LeaderSilence::advance_replicas(const Facts& facts) {
  auto before = std::exchange(positions_, own_replica_positions(facts));
  // Only a replica that was receiving the writes can show that they have ended.
  std::erase_if(advancing_, [this](const auto& member) { return !positions_.contains(member); });
  if (advancing_.empty()) busy_rounds_ = 0;
  if (std::ranges::count(facts.claims, Claim::leader, &LeadershipClaim::claim) > 0) advancing_.clear();

  std::uint64_t furthest = 0;
  for (const auto& [member, position] : positions_) {
    const auto last = before.extract(member);
    if (!last || position <= last.mapped()) continue;
    furthest = std::max(furthest, position - last.mapped());
    advancing_.insert(member);
  }
  return furthest;
}

void LeaderSilence::observe(const Facts& facts) {
  if (!std::exchange(is_first_poll_, false) || facts.traits.fencing == Fencing::fenced) return;
  const auto replicated = advance_replicas(facts);
  const auto work_before = std::exchange(last_work_, std::nullopt);
  has_stopped_ = false;

  const auto leader = std::ranges::find(facts.claims, Claim::leader, &LeadershipClaim::claim);
  if (leader != facts.claims.end()) {
    leader_ = leader->member;
    polled_ = leader->asked.sent;
    busy_rounds_ = has_client_writes(facts, replicated) ? busy_rounds_ + 1 : 0;
    return;
  }

  const auto failed = std::ranges::find(facts.unanswered, leader_, &Unanswered::member);
  if (failed == facts.unanswered.end()) {
    leader_.clear();
    return;
  }
  const auto previous_poll = std::exchange(polled_, failed->asked.sent);
  if (failed->error.kind() == ErrorKind::rejected || failed->error.step() == ErrorStep::resolve ||
      positions_.empty() || std::ranges::any_of(facts.claims, is_voter_in_contact)) {
    busy_rounds_ = 0;
    return;
  }

  // Writes that continue show that only the daemon has lost the leader, so a later pause proves nothing.
  if (replicated > 0 && work_before) busy_rounds_ = 0;
  const auto worked = replicated > 0 ? previous_poll : work_before.value_or(previous_poll);
  const auto oldest = polled_ - kLongestDeadLink;
  last_work_ = std::max(worked, oldest);
  has_stopped_ = replicated == 0 && busy_rounds_ >= kRoundsOfSteadyWrites && worked > oldest;
}

}  // namespace qw::signals
