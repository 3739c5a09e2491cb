#include "probes/signals/leadership/leaderless_sides.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/split_advice.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kMaxDescribedSides = 5;

bool is_on_side_of(const ClusterView& a, const ClusterView& b) {
  if (a.accepts_writes != true || b.accepts_writes != true) return false;
  if (!a.side.empty()) return a.side == b.side;
  return std::ranges::any_of(
      a.peers, [&b](const PeerView& peer) { return peer.node == b.node && peer.state == PeerState::alive; });
}

std::string describe_partition(const ClusterView& view, const std::vector<std::string>& others) {
  if (view.own_writes) return "accepts writes outside the cluster";
  std::string_view partition = "partition";
  if (view.source == "galera") partition = "primary component";
  if (view.source == "group_replication") partition = "group";
  if (view.alive == 1U) return fmt::format("is alone in its {}", partition);
  return fmt::format("is in a {} with {}", partition, others.empty() ? "other nodes" : name_some(others));
}

}  // namespace

void LeaderlessSides::observe(std::span<const ClusterView> views) {
  const auto before = std::exchange(commits_, {});
  for (const auto& view : views) {
    if (!view.committed) continue;
    auto& commits = commits_[view.member];
    if (const auto known = before.find(view.member); known != before.end()) {
      commits = known->second;
      (commits.measured <<= 1U).set(0);
      (commits.advanced <<= 1U).set(0, commits.last != *view.committed);
    }
    commits.last = *view.committed;
  }
}

std::string_view LeaderlessSides::describe_commits(const std::string& member) const {
  const auto found = commits_.find(member);
  if (found == commits_.end() || !found->second.measured.all()) return "";
  return found->second.advanced.any() ? ", and is committing transactions" : ", and is idle";
}

void LeaderlessSides::report(std::span<const ClusterView> views, const MetricFamily& family,
                             ScopeSamples& out) {
  descriptions_.clear();
  std::vector<std::string> described;
  for (const auto& view : views) {
    if (view.accepts_writes != true && !view.own_writes) continue;
    if (std::ranges::count(described, view.member) > 0) continue;
    std::vector<std::string> others;
    for (const auto& other : views) {
      if (&other != &view && is_on_side_of(view, other) && is_on_side_of(other, view))
        others.push_back(other.member);
    }
    described.insert(described.end(), others.begin(), others.end());
    descriptions_[view.member] = describe_partition(view, others).append(describe_commits(view.member));
    if (descriptions_.size() == kMaxDescribedSides) break;
  }

  const auto state = kSplitAdviceNames.at(std::to_underlying(SplitAdvice::undecided));
  for (const auto& [member, description] : descriptions_)
    out.add_info(family, {{"member", member}, {"state", state}, {"reason", description}});
}

}  // namespace qw::signals
