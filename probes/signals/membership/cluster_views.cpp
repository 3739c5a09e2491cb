#include "probes/signals/membership/cluster_views.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "probes/signals/leadership/leadership.hpp"
#include "probes/signals/leadership/quorum.hpp"
#include "probes/signals/membership/liveness.hpp"
#include "probes/signals/membership/membership_metrics.hpp"
#include "probes/signals/membership/sides.hpp"

namespace qw::signals {
namespace {

/// With the usual replication factor, each node of such a ring has all of the data.
constexpr unsigned kFullyReplicatedNodes = 3;

/// The quorum of a cluster whose nodes each hold a part of the data. `missed`: one for each view.
///
/// Once half of the nodes are gone, some data has lost its quorum, whatever the replication factor. Fewer may
/// be enough, so a larger ring has no result until its quorum is known to be lost.
std::optional<ViewQuorum> find_ring_quorum(std::span<const ClusterView> views, std::span<const Missed> missed,
                                           std::size_t unreachable) {
  if (views.empty() || !std::ranges::all_of(views, &ClusterView::sharded)) return std::nullopt;

  std::pair<unsigned, unsigned> largest;  // the side with the most live nodes, and the size of its ring
  bool all_known = true, some_lost = unreachable > 0;
  for (std::size_t i = 0; i < views.size(); ++i) {
    const auto &down = missed[i].down, &unseen = missed[i].unseen;
    if (!views[i].nodes || ((!down || !unseen) && unreachable == 0)) {
      all_known = false;
      continue;
    }
    const auto nodes = *views[i].nodes;
    // Heartbeats need several rounds to show a failure. Until then the daemon's own probes count, so that a
    // restart resolves no alert.
    const auto lost =
        std::min(nodes, static_cast<unsigned>(down && unseen ? down->count + unseen->count : unreachable));
    largest = std::max(largest, std::pair(nodes - lost, nodes));
    some_lost = some_lost || lost > 0;
  }

  const auto [alive, nodes] = largest;
  const int spare = static_cast<int>(alive) - static_cast<int>(majority(nodes));
  // While every node is up, a refused write shows a misconfigured test keyspace and no outage.
  if (some_lost && std::ranges::all_of(views, &ClusterView::lacks_replicas)) {
    // Most nodes are up, so their number says nothing about the quorum that was lost.
    if (spare >= 0 && nodes > kFullyReplicatedNodes) return ViewQuorum{0, -1};
    return ViewQuorum{std::max(nodes, static_cast<unsigned>(views.size() + unreachable)),
                      std::min(spare, -1)};
  }
  if (!all_known || (spare >= 0 && nodes > kFullyReplicatedNodes)) return std::nullopt;
  return ViewQuorum{nodes, spare};
}

const MetricFamily& leadership_family(std::string_view name) {
  return **std::ranges::find(Leadership::families(), name, &MetricFamily::name);
}

}  // namespace

void ClusterViews::begin() {
  first_poll_ = true;
  views_.clear();
  unreachable_.clear();
  without_view_.clear();
  readings_.clear();
  cut_off_.clear();
}

void ClusterViews::observe(const Facts& facts) {
  for (const auto& view : facts.views) histories_[view.member].takeovers.observe(view, readings_);
  // Only the first poll of a round covers all members, and views must be compared with each other.
  if (!std::exchange(first_poll_, false)) return;
  views_ = facts.views;
  // Recordings that predate the views have only this reading.
  for (const auto& reading : facts.readings) {
    if (reading.family == &kMetadataSplit && reading.value > 0 && !reading.labels.empty())
      cut_off_.insert(reading.labels.front().second);
  }
  for (const auto& failed : facts.unanswered) unreachable_.insert(failed.member);
  without_view_ = unreachable_;
  for (const auto& response : facts.responded) without_view_.insert(response.member);
  for (const auto& view : views_) without_view_.erase(view.member);
  auto before = std::exchange(histories_, {});
  for (const auto& member : unreachable_) histories_.insert(before.extract(member));
  for (auto& view : views_) {
    histories_.insert(before.extract(view.member));
    histories_[view.member].heartbeats.resolve(view);
    view.sharded = view.sharded || view.source == "cassandra";  // in recordings that predate the field
  }
}

ScopeSamples ClusterViews::report(SteadyTime now) {
  const auto missed = liveness_.compare(views_);
  for (std::size_t i = 0; i < views_.size(); ++i) add_member(views_[i], missed[i]);
  ScopeSamples out;
  const auto ring = find_ring_quorum(views_, missed, unreachable_.size());
  if (const auto quorum = ring ? ring : find_view_quorum(views_)) {
    if (quorum->voters > 0) out.add(leadership_family(metric::kQuorumMembers), quorum->voters);
    out.add(leadership_family(metric::kQuorumFailuresTolerated), quorum->failures_tolerated);
  }
  const auto split = split_.evaluate(views_, cut_off_, without_view_, now);
  if (split) out.add(leadership_family(metric::kSplitBrain), *split ? 1 : 0, {"kind", "unfenced"});
  sides_.observe(views_);
  if (split.value_or(false)) sides_.report(views_, leadership_family(metric::kSplitBrainSideInfo), out);
  return out;
}

void ClusterViews::add_member(const ClusterView& view, const Missed& missed) {
  const auto add = [&](const MetricFamily& family, std::size_t value, std::string detail = {}) {
    readings_.push_back({&family, {{"member", view.member}}, static_cast<double>(value), std::move(detail)});
  };
  const auto add_nodes = [&](const MetricFamily& family, const std::optional<NodeList>& nodes) {
    if (nodes) add(family, nodes->count, name_some(nodes->names));
  };
  if (view.serving) add(kMemberServing, *view.serving ? 1 : 0, *view.serving ? "" : view.reason);
  add_nodes(kMembersDown, missed.down);
  add_nodes(kMembersUnseen, missed.unseen);
  add_nodes(kFailedReplacements, missed.failed_replacements);
  if (missed.unseen && (view.source == "mnesia" || view.source == "khepri" || view.source == "rabbitmq")) {
    const bool is_split = view.source == "mnesia" && missed.unseen->count > 0;
    add(kMetadataSplit, is_split ? 1 : 0);
    if (is_split) cut_off_.insert(view.member);
  }
}

}  // namespace qw::signals
