#include "probes/signals/leadership/standing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "probes/signals/leadership/quorum.hpp"

namespace qw::signals {
namespace {

bool says_yes_or_no(const Member& member) {
  return member.claims() || member.denies();
}

// Without an epoch, the tenure that began last is the newest.
bool is_newer(const Member& a, const Member& b) {
  const auto& one = a.said.tenure.epoch;
  const auto& other = b.said.tenure.epoch;
  if (one && other && *one != *other) return *one > *other;
  return a.reign->first.sent > b.reign->first.sent;
}

const Member* newest_claimant(const Roster& roster) {
  const Member* newest = nullptr;
  for (const auto& member : roster.members()) {
    if (member.claims() && (!newest || is_newer(member, *newest))) newest = &member;
  }
  return newest;
}

// Whom a majority of the voters follows although it said nothing itself in this round. A witness names its
// leader whether that lives or not; only those that could lead themselves follow one that they hear from.
const std::string* find_followed(const Roster& roster, unsigned voters) {
  const auto& members = roster.members();
  for (const auto& member : members) {
    const auto* name = member.votes() && member.may_lead() ? member.names() : nullptr;
    if (!name) continue;
    const auto votes = std::ranges::count_if(members, [&](const Member& other) {
      return other.votes() && other.names() && *other.names() == *name;
    });
    if (std::cmp_less(votes, majority(voters))) continue;
    const auto* named = roster.find(*name);
    return named && named->denies() ? nullptr : name;
  }
  return nullptr;
}

// The member that it names is none that says that it does not lead.
bool is_undenied(const Roster& roster, const Member& follower) {
  const auto* named = follower.said.follows ? roster.find(*follower.said.follows) : nullptr;
  return !named || !named->denies();
}

bool hears_leader(const Roster& roster, const Member& member) {
  return member.denies() && member.said.hears_leader && is_undenied(roster, member);
}

bool is_leaderless(const Member& member) {
  return member.denies() && member.said.names_leader && !member.said.follows && !member.said.hears_leader;
}

// Whom somebody hears from that nobody asks.
const std::string* find_heard_stranger(const Roster& roster) {
  for (const auto& member : roster.members()) {
    const auto& follows = member.said.follows;
    if (follows && !roster.find(*follows) && hears_leader(roster, member)) return &*follows;
  }
  return nullptr;
}

// Voters elect their leader themselves: where they have none, there is none.
bool is_led_elsewhere(const Roster& roster) {
  bool follows_stranger = false;
  for (const auto& member : roster.members()) {
    if (member.looks == 0 || !member.may_lead()) continue;
    if (!member.denies() || member.votes()) return false;
    const auto& follows = member.said.follows;
    follows_stranger |=
        follows ? !roster.find(*follows) : member.said.hears_leader || !member.said.names_leader;
  }
  return follows_stranger;
}

// Nobody leads when everybody that could says no, and nobody names a member that has not spoken; or when a
// majority of the voters has no leader, as nobody can lead without them. Anything less leaves room for a
// leader that we cannot see.
bool nobody_leads(const Roster& roster, unsigned voters) {
  const auto& members = roster.members();
  unsigned leaderless = 0;
  bool all_deny = true;
  bool any_denies = false;
  for (const auto& member : members) {
    if (member.looks == 0) continue;
    if (member.may_lead()) {
      // One that does not tell may follow somebody whom we do not know.
      all_deny &= member.denies() && member.said.names_leader && !hears_leader(roster, member);
      any_denies |= member.denies();
    }
    if (member.votes() && is_leaderless(member)) ++leaderless;
    if (member.names() && is_undenied(roster, member)) all_deny = false;
  }
  return (all_deny && any_denies) || (voters > 0 && leaderless >= majority(voters));
}

bool name_one_server(const Roster& roster, const std::string& a, const std::string& b) {
  const auto* one = roster.find(a);
  const auto* other = roster.find(b);
  return one && other && are_one_server(one->said.tenure, other->said.tenure);
}

std::optional<std::uint64_t> newest_named_epoch(const Roster& roster) {
  std::optional<std::uint64_t> newest;
  for (const auto& member : roster.members()) {
    if (member.names()) newest = std::max(newest, member.said.tenure.epoch);
  }
  return newest;
}

// Members that name a leader in the newest epoch in which any is named; members without an epoch count where
// nobody has one.
std::optional<unsigned> count_views(const Roster& roster) {
  const auto& members = roster.members();
  const auto newest = newest_named_epoch(roster);
  unsigned views = 0;
  bool answered = false;
  for (auto member = members.begin(); member != members.end(); ++member) {
    answered |= says_yes_or_no(*member);
    const auto* name = member->names();
    if (!name || member->said.tenure.epoch != newest) continue;
    const bool repeated = std::any_of(members.begin(), member, [&](const Member& earlier) {
      return earlier.names() && earlier.said.tenure.epoch == newest &&
             (*earlier.names() == *name || name_one_server(roster, *earlier.names(), *name));
    });
    if (!repeated) ++views;
  }
  return answered ? std::optional(views) : std::nullopt;
}

std::optional<unsigned> count_leaders(const Roster& roster, unsigned voters) {
  constexpr std::size_t kMostCompared = 64;
  const Reign* reigns[kMostCompared];
  std::size_t count = 0;
  for (const auto& member : roster.members()) {
    const bool now = member.reign && member.looks > 0 && member.reign->last.sent >= roster.round_began();
    if (!now || count == kMostCompared) continue;
    const bool known = std::any_of(reigns, reigns + count, [&](const Reign* other) {
      return are_one_server(other->tenure, member.reign->tenure);
    });
    if (!known) reigns[count++] = &*member.reign;
  }
  if (count > 0) return most_at_once({reigns, count}, roster.round_began());
  return nobody_leads(roster, voters) ? std::optional(0U) : std::nullopt;
}

}  // namespace

Standing find_standing(const Roster& roster, const Traits& traits) {
  Standing out;
  out.anybody = std::ranges::any_of(roster.members(), says_yes_or_no);
  out.leader = newest_claimant(roster);
  out.voters = count_voters(roster, out.leader);
  out.leaders = count_leaders(roster, out.voters);
  out.views = count_views(roster);
  const auto* followed = out.leader ? &out.leader->name : find_followed(roster, out.voters);
  const bool heard = std::ranges::any_of(roster.members(),
                                         [&](const Member& member) { return hears_leader(roster, member); });
  // A majority without a leader knows better than one follower that has not noticed yet.
  out.led = followed || (heard && out.leaders != 0U);
  out.led_elsewhere = is_led_elsewhere(roster);
  const auto* stranger = out.leader ? nullptr : find_heard_stranger(roster);
  out.led_by_stranger = stranger != nullptr;
  if (!followed) followed = stranger;
  // What is gone is told to be gone after one time-out, or after two where it had just been heard.
  out.failures_tolerated = failures_tolerated(roster, out.voters, followed, 2 * traits.failure_detection);
  return out;
}

std::string describe_views(const Roster& roster) {
  constexpr std::size_t kMostNamed = 3;
  using View = std::pair<std::string_view, std::vector<std::string_view>>;
  const auto newest = newest_named_epoch(roster);
  std::map<View::first_type, View::second_type> by_leader;
  for (const auto& member : roster.members()) {
    if (member.names() && member.said.tenure.epoch == newest)
      by_leader[*member.names()].push_back(member.name);
  }
  std::vector<View> views(by_leader.begin(), by_leader.end());
  std::ranges::sort(views, {}, [](const View& view) { return std::pair(view.second.size(), view.first); });
  if (views.size() > kMostNamed) views.erase(views.begin() + kMostNamed - 1, views.end() - 1);

  std::string out;
  for (const auto& [leader, members] : views) {
    const auto* named = roster.find(leader);
    out += fmt::format("{}{} {} {} as the leader{}", out.empty() ? "" : "; ", name_some(members, kMostNamed),
                       members.size() == 1 ? "names" : "name", leader,
                       named && named->denies() ? ", although that member is a replica" : "");
  }
  return out + ".";
}

unsigned support(const Member& leader, const Roster& roster) {
  const auto& epoch = leader.said.tenure.epoch;
  return static_cast<unsigned>(std::ranges::count_if(roster.members(), [&](const Member& member) {
    const auto* name = member.names();
    if (!name || !member.votes() || *name != leader.name) return false;
    return !epoch || !member.said.tenure.epoch || member.said.tenure.epoch == epoch;
  }));
}

}  // namespace qw::signals
