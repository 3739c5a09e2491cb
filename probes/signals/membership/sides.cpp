#include "probes/signals/membership/sides.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "probes/signals/leadership/quorum.hpp"

namespace qw::signals {
namespace {

/// An upgrade script writes to the system tables of a node outside the cluster, but only in short bursts.
constexpr unsigned kRoundsWithWrites = 3;
/// One pair proves a split; the others only keep it proven while members come and go.
constexpr std::size_t kMaxSeparations = 256;

/// A system that needs a majority prevents a split, unless it names its sides and two claim that majority.
bool can_split(const ClusterView& view) {
  return view.accepts_writes == true && (!view.side.empty() || !view.needs_majority);
}

bool reports_peer(const ClusterView& view, const ClusterView& other, PeerState state) {
  return std::ranges::any_of(
      view.peers, [&](const PeerView& peer) { return peer.state == state && peer.node == other.node; });
}

/// A node that is starting sees the others before they see it, so one direction is not enough.
bool are_separated(const ClusterView& a, const ClusterView& b) {
  if (!can_split(a) || !can_split(b) || a.lineage != b.lineage) return false;
  if (!a.side.empty() && !b.side.empty()) return a.side != b.side;
  return reports_peer(a, b, PeerState::partitioned) || reports_peer(b, a, PeerState::partitioned) ||
         (reports_peer(a, b, PeerState::dead) && reports_peer(b, a, PeerState::dead));
}

/// Whether every node that the view counts on its side has reported that same side.
bool is_side_complete(const ClusterView& view, std::span<const ClusterView> views) {
  return !view.side.empty() && view.alive &&
         std::cmp_equal(std::ranges::count(views, view.side, &ClusterView::side), *view.alive);
}

bool is_working(const ClusterView& view) {
  return view.accepts_writes == true || (view.needs_majority && view.serving == true);
}

}  // namespace

std::optional<std::size_t> count_writing_sides(std::span<const ClusterView> views) {
  std::set<std::string_view> sides;
  bool known = false, hidden = false;
  for (const auto& view : views) {
    if (!view.needs_majority) continue;
    (view.accepts_writes ? known : hidden) = true;
    if (view.accepts_writes == true) sides.insert(view.side);
  }
  if (sides.empty() && (!known || hidden)) return std::nullopt;
  return sides.size();
}

bool reports_partition(const ClusterView& view) {
  return std::ranges::count(view.peers, PeerState::partitioned, &PeerView::state) > 0;
}

std::optional<ViewQuorum> find_view_quorum(std::span<const ClusterView> views) {
  const auto rank = [](const ClusterView& view) {
    // A member whose state is unknown may belong to a working side.
    const bool hidden = !view.alive && !view.accepts_writes;
    return std::tuple(view.needs_majority, is_working(view), hidden, view.alive, view.nodes);
  };
  const auto best = std::ranges::max_element(views, {}, rank);
  if (best == views.end() || !best->needs_majority || !best->alive || !best->nodes) return std::nullopt;
  const auto voters = std::max(*best->nodes, *best->alive);
  auto spare = static_cast<int>(*best->alive) - static_cast<int>(majority(voters));
  // The system knows better than a head count: it may use weights, arbitrators or a shrinking quorum.
  if (is_working(*best)) spare = std::max(spare, 0);
  if (best->accepts_writes == false) spare = std::min(spare, -1);
  return ViewQuorum{voters, spare};
}

std::optional<bool> SplitSides::evaluate(std::span<const ClusterView> views, const MemberNames& cut_off,
                                         const MemberNames& unreachable, SteadyTime now) {
  watch_outsiders(views);
  const auto before = std::exchange(separations_, {});
  const auto exists = [&](const std::string& member) {
    return unreachable.contains(member) || std::ranges::count(views, member, &ClusterView::member) > 0;
  };
  for (const auto& [pair, separation] : before) {
    const bool unknown = unreachable.contains(pair.first) || unreachable.contains(pair.second);
    if (separation.confirmed && unknown && exists(pair.first) && exists(pair.second) &&
        now - separation.last < kRemembered)
      separations_.emplace(pair, separation);
  }
  for (const auto& a : views) {
    for (const auto& b : views) {
      if (is_writing_outside(a) && can_split(b)) {
        note(a, b, /*is_proven=*/true, before);
      } else if (a.member < b.member && are_separated(a, b)) {
        // The views of a membership change overlap, so two complete sides need no time to settle.
        note(a, b, is_side_complete(a, views) && is_side_complete(b, views), before);
      }
    }
  }
  for (const auto& member : cut_off) {
    const auto view = std::ranges::find(views, member, &ClusterView::member);
    const bool is_reported = view != views.end() && reports_partition(*view);
    note_cut_off(member, is_reported ? kSettling : kOneSidedSettling, now, before);
  }
  if (std::ranges::any_of(separations_, [](const auto& entry) { return entry.second.confirmed; }))
    return true;
  return std::ranges::any_of(views, can_split) ? std::optional(false) : std::nullopt;
}

/// The overlap is proven from the later of the first two replies to the earlier of the last two requests.
void SplitSides::note(const ClusterView& a, const ClusterView& b, bool is_proven,
                      const std::map<Pair, Separation>& before) {
  if (separations_.size() >= kMaxSeparations) return;
  const Pair pair{a.member, b.member};
  Separation separation{.sides = a.side + "\n" + b.side,
                        .since = std::max(a.asked.received, b.asked.received),
                        .last = std::min(a.asked.sent, b.asked.sent)};
  if (const auto known = before.find(pair); known != before.end()) {
    separation.confirmed = known->second.confirmed;
    if (known->second.sides == separation.sides) separation.since = known->second.since;
  }
  separation.confirmed |= is_proven || separation.last - separation.since >= kSettling;
  separations_[pair] = std::move(separation);
}

void SplitSides::note_cut_off(const std::string& member, Nanoseconds settling, SteadyTime now,
                              const std::map<Pair, Separation>& before) {
  const Pair pair{member, member};
  const auto known = before.find(pair);
  auto separation =
      known != before.end() ? known->second : Separation{.sides = {}, .since = now, .last = now};
  separation.last = now;
  separation.confirmed |= now - separation.since >= settling;
  separations_[pair] = std::move(separation);
}

void SplitSides::watch_outsiders(std::span<const ClusterView> views) {
  const auto before = std::exchange(outsiders_, {});
  for (const auto& view : views) {
    if (!view.own_writes) continue;
    const auto known = before.find(view.member);
    auto& outsider = outsiders_[view.member] =
        known != before.end() ? known->second : Outsider{*view.own_writes};
    if (std::exchange(outsider.writes, *view.own_writes) == *view.own_writes) continue;
    if (outsider.rounds_with_writes++ == 0) outsider.first_write = view.asked.received;
    outsider.confirmed |= outsider.rounds_with_writes >= kRoundsWithWrites &&
                          view.asked.sent - outsider.first_write >= kSettling;
  }
}

bool SplitSides::is_writing_outside(const ClusterView& view) const {
  const auto outsider = outsiders_.find(view.member);
  return outsider != outsiders_.end() && outsider->second.confirmed;
}

}  // namespace qw::signals
