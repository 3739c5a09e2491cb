#include "probes/signals/leadership/split_brain.hpp"

#include <algorithm>
#include <tuple>

#include "probes/signals/leadership/quorum.hpp"
#include "probes/signals/leadership/standing.hpp"

namespace qw::signals {
namespace {

// The first look of a round, and two passes of second looks.
constexpr unsigned kMostLooks = 3;

bool strangers(const std::string& a, const std::string& b) {
  return !a.empty() && !b.empty() && a != b;
}

bool is_older(const Member& a, const Member& b) {
  const auto& one = a.reign->tenure.epoch;
  const auto& other = b.reign->tenure.epoch;
  if (one && other && *one != *other) return *one < *other;
  return a.reign->first.sent <= b.reign->first.sent;
}

// A cluster of its own that it may lead or elect a leader for. Who can do neither was left behind.
bool can_part(const Member& member) {
  return member.answered && !member.said.tenure.lineage.empty() && (member.claims() || member.votes());
}

// Witnesses that name the same leader are of one cluster, whatever they call it.
bool agree(const Member& a, const Member& b) {
  return !a.said.may_lead && !b.said.may_lead && a.names() && b.names() && *a.names() == *b.names();
}

// A leader that has lost its disk starts an empty cluster, which the members with the data cannot join.
bool has_lost_its_data(const Member& leader, unsigned stranded) {
  return stranded > 0 && leader.claims() && leader.said.shard_stores && stranded >= *leader.said.shard_stores;
}

bool doubtful(const Member& a, const Member& b, SteadyTime since) {
  if (are_one_server(a.reign->tenure, b.reign->tenure)) return false;
  const auto proof = last_proof(*a.reign, *b.reign);
  return !proof || *proof < since;
}

bool can_commit(const Member& leader, const Roster& roster) {
  return leader.claims() && leader.voters > 0 && support(leader, roster) >= majority(leader.voters);
}

// The members differ, the epoch does not: no election gives that.
bool same_epoch(const Reign& a, const Reign& b) {
  return a.tenure.epoch && a.tenure.epoch == b.tenure.epoch;
}

// Whether the Sentinels with the newest configuration name this member.
bool is_named_by_witnesses(const Member& leader, const Roster& roster) {
  const auto is_witness = [](const Member& one) { return one.answered && !one.may_lead() && one.names(); };
  std::optional<std::uint64_t> newest;
  for (const auto& one : roster.members()) {
    if (is_witness(one)) newest = std::max(newest, one.said.tenure.epoch);
  }
  return std::ranges::any_of(roster.members(), [&](const Member& one) {
    return is_witness(one) && one.said.tenure.epoch == newest && *one.names() == leader.name;
  });
}

bool has_evidence_of_succession(const Member& from, const Member& to, const Roster& roster,
                                const Traits& traits, const Replication& replication) {
  if (!from.reign || !to.reign) return false;
  const auto& before = from.reign->tenure.epoch;
  const auto& after = to.reign->tenure.epoch;
  if (before && after) return *before < *after;
  return traits.fencing != Fencing::fenced &&
         (replication.diverged(from.name, to.name).has_value() ||
          to.not_leading > from.reign->first.received || is_named_by_witnesses(to, roster));
}

// Conflicting evidence names neither.
void find_replaced(Overlap& overlap, const Roster& roster, const Traits& traits,
                   const Replication& replication) {
  const auto& older = *roster.find(overlap.older);
  const auto& newer = *roster.find(overlap.newer);
  const bool forwards = has_evidence_of_succession(older, newer, roster, traits, replication);
  const bool backwards = has_evidence_of_succession(newer, older, roster, traits, replication);
  if (forwards && backwards) {
    overlap.replaced.clear();
  } else if (forwards || backwards) {
    overlap.replaced = forwards ? overlap.older : overlap.newer;
  }
}

}  // namespace

void SplitBrain::judge(const Roster& roster, const Traits& traits, const Replication& replication,
                       SteadyTime now) {
  count_strangers(roster);
  find_overlaps(roster, now);
  fenced_ = unfenced_ = false;
  for (auto& overlap : overlaps_) {
    const auto* older = roster.find(overlap.older);
    const auto* newer = roster.find(overlap.newer);
    const auto* one = older ? older->find_reign(overlap.older_reign) : nullptr;
    const auto* other = newer ? newer->find_reign(overlap.newer_reign) : nullptr;
    if (one && other) {
      overlap.proven_at = last_proof(*one, *other).value_or(overlap.proven_at);
      overlap.at_least = overlap_at_least(*one, *other);
      overlap.at_most = overlap_at_most(*one, *other, now);
    }
    const bool current = one && other && one == &*older->reign && other == &*newer->reign;
    overlap.over = !current || one->ended() || other->ended();
    if (overlap.over && overlap.proven_at < roster.round_began()) continue;

    weigh(overlap, roster, traits, replication);
    if (!overlap.over) find_replaced(overlap, roster, traits, replication);
    unfenced_ |= overlap.harmful;
    fenced_ |= !overlap.harmful && traits.fencing == Fencing::fenced;
  }
  std::erase_if(overlaps_, [now](const Overlap& overlap) { return overlap.proven_at + kRemembered <= now; });
  for (auto& overlap : overlaps_) {
    if (overlap.harmful || traits.fencing == Fencing::unfenced)
      overlap.history.update(roster, traits, replication, overlap.replaced);
  }
}

// Three leaders make three overlaps, and a pair without a known loss must not hide the loss of another.
const Overlap* SplitBrain::latest() const {
  if (overlaps_.empty()) return nullptr;
  const auto& last = overlaps_.back();
  const auto lossy =
      std::ranges::find_if(overlaps_.rbegin(), overlaps_.rend(), [&last](const Overlap& overlap) {
        return overlap.proven_at >= last.proven_at - last.at_least && overlap.diverged &&
               overlap.history.lost_by_promoted().value_or(*overlap.diverged) > 0;
      });
  return lossy == overlaps_.rend() ? &last : &*lossy;
}

const Overlap* SplitBrain::current() const {
  if (const auto* overlap = latest(); overlap == nullptr || !overlap->over) return overlap;
  const auto open = std::ranges::find(overlaps_.rbegin(), overlaps_.rend(), false, &Overlap::over);
  return open != overlaps_.rend() ? &*open : latest();
}

// A second cluster must show in two rounds before it is believed.
void SplitBrain::count_strangers(const Roster& roster) {
  const auto& members = roster.members();
  bool any = false;
  bool two = false;
  unsigned stranded = 0;
  left_behind_.clear();
  for (auto a = members.begin(); a != members.end(); ++a) {
    const auto& lineage = a->said.tenure.lineage;
    const bool parts = can_part(*a);
    any |= parts;
    if (parts) {
      two = two || std::any_of(std::next(a), members.end(), [&](const Member& b) {
              return can_part(b) && strangers(lineage, b.said.tenure.lineage) && !agree(*a, b);
            });
    } else if (a->denies() && !lineage.empty()) {
      const auto leads = [&](const Member& b) { return b.claims() && !b.said.tenure.lineage.empty(); };
      const auto leads_it = [&](const Member& b) { return leads(b) && b.said.tenure.lineage == lineage; };
      if (std::ranges::none_of(members, leads) || std::ranges::any_of(members, leads_it)) continue;
      left_behind_.push_back(a->name);
      if (a->said.stores_shards) ++stranded;
    }
  }
  two |= std::ranges::any_of(members, [stranded](const Member& m) { return has_lost_its_data(m, stranded); });
  if (two) {
    strange_rounds_ = std::min(strange_rounds_ + 1, kRoundsToBelieve);
  } else if (any) {
    strange_rounds_ = 0;
  }
}

void SplitBrain::find_overlaps(const Roster& roster, SteadyTime now) {
  const auto& members = roster.members();
  for (auto a = members.begin(); a != members.end(); ++a) {
    if (!a->reign || a->reign->last.received + kRemembered <= now) continue;
    for (auto b = std::next(a); b != members.end(); ++b) {
      // Leaders of two lineages lead two clusters: that is a matter of identity.
      if (!b->reign || strangers(a->reign->tenure.lineage, b->reign->tenure.lineage)) continue;
      if (are_one_server(a->reign->tenure, b->reign->tenure)) continue;
      const auto proof = last_proof(*a->reign, *b->reign);
      if (proof && *proof + kRemembered > now) note_overlap(*a, *b, *proof);
    }
  }
}

void SplitBrain::note_overlap(const Member& a, const Member& b, SteadyTime proven_at) {
  const auto& older = is_older(a, b) ? a : b;
  const auto& newer = is_older(a, b) ? b : a;
  const auto known = [&](const Overlap& overlap) {
    return overlap.older_reign == older.reign->number && overlap.newer_reign == newer.reign->number;
  };
  if (overlaps_.size() == kMostOverlaps || std::ranges::any_of(overlaps_, known)) return;
  overlaps_.push_back({.older = older.name,
                       .newer = newer.name,
                       .older_reign = older.reign->number,
                       .newer_reign = newer.reign->number,
                       .proven_at = proven_at,
                       .at_most = {},
                       .diverged = {},
                       .history = SideHistory(older.name, newer.name)});
}

// A fenced system's second leader does harm when it could commit: it has a majority of the members that it
// counts itself (etcd --force-new-cluster), for longer than a change of members takes. An unfenced system's
// does when a write is on one side only, or when nothing has ended it for longer than a fail-over takes to
// settle.
void SplitBrain::weigh(Overlap& overlap, const Roster& roster, const Traits& traits,
                       const Replication& replication) {
  const auto& older = *roster.find(overlap.older);
  const auto& newer = *roster.find(overlap.newer);
  const bool lasting = overlap.at_least > traits.settling;
  bool harmful = false;
  if (traits.fencing == Fencing::fenced) {
    const auto* one = older.find_reign(overlap.older_reign);
    const auto* other = newer.find_reign(overlap.newer_reign);
    harmful = (one && other && same_epoch(*one, *other)) ||
              (lasting && can_commit(older, roster) && can_commit(newer, roster));
  } else {
    auto diverged = replication.diverged(older.name, newer.name);
    if (!diverged) diverged = replication.diverged(newer.name, older.name);
    if (diverged) overlap.diverged = diverged;
    harmful = lasting || diverged.value_or(0) > 0 || replication.has_diverged(older.name) ||
              replication.has_diverged(newer.name);
  }
  if (harmful && !overlap.harmful) ++unfenced_total_;
  if (!overlap.judged && !harmful && traits.fencing == Fencing::fenced) ++fenced_total_;
  overlap.judged = true;
  overlap.harmful |= harmful;
}

std::vector<std::string> find_doubtful(const Roster& roster) {
  std::vector<const Member*> asked;
  const auto& members = roster.members();
  for (const auto& member : members) {
    if (!member.claims() || member.looks >= kMostLooks) continue;
    const bool needed = std::ranges::any_of(members, [&](const Member& other) {
      return &other != &member && other.claims() && doubtful(member, other, roster.round_began());
    });
    if (needed) asked.push_back(&member);
  }
  std::ranges::sort(asked, {}, [](const Member* member) {
    return std::tuple(member->looks, member->reign->first.received, member);
  });
  std::vector<std::string> names;
  for (const auto* member : asked) names.push_back(member->name);
  return names;
}

}  // namespace qw::signals
