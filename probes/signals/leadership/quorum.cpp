#include "probes/signals/leadership/quorum.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

/// The possible voters of this round, by their response.
struct Turnout {
  unsigned probed = 0;
  unsigned willing = 0;   ///< responded, and would form a quorum now
  unsigned idle = 0;      ///< responded, but abstain or do not follow the leader
  unsigned reticent = 0;  ///< responded without naming their leader, so they may be willing
  unsigned missed = 0;    ///< became unreachable so recently that the others may not have noticed
};

bool is_willing(const Member& member, const std::string* leader) {
  if (member.said.abstains) return false;
  const bool witness = !member.said.may_lead;
  const auto* named = member.names();
  // Without a leader, any voter that responds may still elect one.
  return !leader || witness || (named && *named == *leader);
}

/// A Sentinel that watches a replica takes no part in the primary's failover. Only a newer epoch corrects it.
bool watches_replica(const Member& member, const Roster& roster, const std::string* leader) {
  if (!leader || !member.names() || *member.names() == *leader) return false;
  const auto* named = roster.find(*member.names());
  return named && named->denies() && std::ranges::any_of(roster.members(), [&](const Member& other) {
           return other.votes() && other.names() && *other.names() == *leader &&
                  other.said.tenure.epoch == member.said.tenure.epoch;
         });
}

Turnout count_turnout(const Roster& roster, const std::string* leader, Nanoseconds notice) {
  Turnout out;
  for (const auto& member : roster.members()) {
    // A member that has never responded may be a voter.
    if (member.looks == 0 || (member.known && !member.votes())) continue;
    ++out.probed;
    if (!member.answered) {
      if (member.known && roster.round_began() - member.said.asked.sent <= notice) ++out.missed;
    } else if (is_willing(member, leader) && !watches_replica(member, roster, leader)) {
      ++out.willing;
    } else if (member.denies() && !member.said.names_leader && !member.said.abstains) {
      ++out.reticent;
    } else {
      ++out.idle;
    }
  }
  return out;
}

/// How many voters are in contact with the leader. If the leader is not a voter (Redis) or is unreachable,
/// the voter with the most contacts represents the largest group that can act.
std::optional<unsigned> count_leader_contacts(const Roster& roster, const std::string* leader) {
  const auto* leading = leader ? roster.find(*leader) : nullptr;
  if (leading && leading->votes() && leading->answered) return leading->heard_from;
  std::optional<unsigned> most;
  for (const auto& member : roster.members()) {
    if (member.answered && member.votes() && !member.said.abstains) most = std::max(most, member.heard_from);
  }
  return most;
}

/// A leader steps down without a majority. So while a voter is in contact with a leader that the daemon
/// cannot reach, the unreachable members are not known to be down.
bool follows_unreachable_leader(const Roster& roster) {
  return std::ranges::any_of(roster.members(), [&roster](const Member& member) {
    if (!member.answered || !member.votes() || !member.said.hears_leader || !member.said.follows)
      return false;
    const auto* const leader = roster.find(*member.said.follows);
    return leader != nullptr && !leader->answered;
  });
}

}  // namespace

/// The voter with the lowest configured quorum can start a failover.
unsigned count_needed(const Roster& roster, unsigned voters) {
  std::optional<unsigned> fewest;
  for (const auto& member : roster.members()) {
    if (member.answered && member.quorum > 0)
      fewest = std::min(member.quorum, fewest.value_or(member.quorum));
  }
  return std::max(majority(voters), fewest.value_or(0));
}

unsigned count_voters(const Roster& roster, const Member* leader) {
  const auto& members = roster.members();
  if (leader && leader->voters > 0) return leader->voters;
  std::pair<std::ptrdiff_t, unsigned> most{0, 0};
  for (const auto& member : members) {
    if (!member.answered || member.voters == 0) continue;
    const auto agreeing = std::ranges::count_if(
        members, [&](const Member& other) { return other.answered && other.voters == member.voters; });
    most = std::max(most, {agreeing, member.voters});
  }
  if (most.first > 0) return most.second;
  const auto known = std::ranges::count_if(members, [](const Member& m) { return m.looks > 0 && m.votes(); });
  // In an outage that predates the daemon, members that have never responded are the missing voters.
  const bool led = std::ranges::any_of(members, [&](const Member& m) {
    if (m.answered && m.said.hears_leader) return true;
    // With pre-vote, the last surviving voter keeps naming its dead leader (Kafka 4).
    const auto* const named = m.names() ? roster.find(*m.names()) : nullptr;
    return m.names() != nullptr && !(known == 1 && named != nullptr && named->failed());
  });
  const auto presumed = known == 0 || led ? 0 : std::ranges::count_if(members, [](const Member& m) {
    return m.looks > 0 && !m.known;
  });
  // The last reported configuration includes unlisted voters, and excludes members such as Kafka brokers.
  std::pair<SteadyTime, unsigned> last{SteadyTime::min(), 0};
  for (const auto& member : members) {
    if (member.looks > 0 && member.voters > 0) last = std::max(last, {member.said.asked.sent, member.voters});
  }
  return last.second == 0 ? static_cast<unsigned>(known + presumed)
                          : std::max(last.second, static_cast<unsigned>(known));
}

bool depends_on_unlisted_voters(const Roster& roster, unsigned voters) {
  const auto turnout = count_turnout(roster, nullptr, {});
  return turnout.probed > 0 && turnout.probed < voters && turnout.willing < count_needed(roster, voters);
}

std::optional<int> failures_tolerated(const Roster& roster, unsigned voters, const std::string* leader,
                                      Nanoseconds notice) {
  const auto turnout = count_turnout(roster, leader, notice);
  const auto beyond_quorum = [needed = count_needed(roster, voters)](unsigned available) {
    return static_cast<int>(available) - static_cast<int>(needed);
  };
  if (const auto contacts = count_leader_contacts(roster, leader)) {
    // Members that respond are assumed to be among the contacts. Any further contact is a live voter that is
    // unreachable or not probed.
    const unsigned willing = turnout.willing + turnout.reticent;
    const unsigned met = willing + turnout.idle + turnout.missed;
    return beyond_quorum(std::min(willing, *contacts) + (*contacts > met ? *contacts - met : 0));
  }
  if (turnout.reticent > 0) return std::nullopt;
  // If the leader is not probed, the other voters of its cluster are unknown.
  if (leader && !roster.find(*leader)) return std::nullopt;
  const unsigned not_probed = voters > turnout.probed ? voters - turnout.probed : 0;
  const int at_most = beyond_quorum(turnout.willing + not_probed);
  if (at_most < 0 && follows_unreachable_leader(roster)) return std::nullopt;
  return not_probed > 0 && at_most >= 0 ? std::nullopt : std::optional(at_most);
}

}  // namespace qw::signals
