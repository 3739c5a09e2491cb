#include "daemon/targets/discovery/pod_set.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "config/pod_source.hpp"

namespace qw::members {
namespace {

constexpr std::size_t kMaxEmptyGroups = 1000;

std::string why_no_address(const wire::KubernetesPod& pod) {
  if (!pod.stopped.empty()) return fmt::format("the Pod has stopped ({})", pod.stopped);
  if (!pod.address.empty()) return {};
  return pod.node.empty() ? "the Pod is not scheduled to a node" : "the Pod has no IP address";
}

}  // namespace

PodSet::PodSet(Groups groups) : groups_(std::move(groups)) {
  for (const auto& [name, group] : groups_) size_ += group.pods.size();
}

void PodSet::replace(const std::vector<wire::KubernetesPod>& pods, WallTime now) {
  Groups next;
  for (const auto& pod : pods) {
    if (!pod.finished) next[pod.group].pods.insert_or_assign(pod.name, pod);
  }
  for (const auto& [name, group] : groups_)
    next.try_emplace(name, Group{.pods = {}, .emptied = group.pods.empty() ? group.emptied : now});
  if (next == groups_) return;
  const auto revision = revision_ + 1;
  *this = PodSet(std::move(next));
  revision_ = revision;
  drop_old_groups(now);
}

void PodSet::put(const wire::KubernetesPod& pod, WallTime now) {
  // Most events change nothing that is kept here.
  if (const auto group = groups_.find(pod.group); group != groups_.end()) {
    const auto known = group->second.pods.find(pod.name);
    if (known != group->second.pods.end() && known->second == pod) return;
  }
  erase(pod.name, now);
  if (pod.finished) return;
  groups_[pod.group].pods.emplace(pod.name, pod);
  ++size_;
  ++revision_;
}

void PodSet::erase(std::string_view name, WallTime now) {
  for (auto& [value, group] : groups_) {
    const auto known = group.pods.find(name);
    if (known == group.pods.end()) continue;
    group.pods.erase(known);
    --size_;
    ++revision_;
    if (!group.pods.empty()) return;
    group.emptied = now;
    return drop_old_groups(now);
  }
}

void PodSet::drop_old_groups(WallTime now) {
  std::vector<std::pair<WallTime, std::string>> empty;
  for (const auto& [name, group] : groups_) {
    if (group.pods.empty()) empty.emplace_back(group.emptied, name);
  }
  std::ranges::sort(empty, std::greater<>());
  for (std::size_t i = 0; i < empty.size(); ++i) {
    if (i >= kMaxEmptyGroups || abs(now - empty[i].first) > config::kLongestForgetAfter)
      groups_.erase(empty[i].second);
  }
}

std::vector<Pod> PodSet::members(std::string_view group, WallTime now) const {
  std::vector<Pod> out;
  const auto found = groups_.find(group);
  if (found == groups_.end()) return out;
  for (const auto& [name, pod] : found->second.pods) {
    const bool overdue = pod.grace_ends && now > *pod.grace_ends + kRemovalTime;
    // The eviction of a Pod from a failed node must not resolve the Pod's alerts for one grace period.
    if (pod.grace_ends && !overdue && !pod.failed_before_deletion) continue;
    out.push_back({.name = name,
                   .address = pod.address,
                   .node = pod.node,
                   .no_address = why_no_address(pod),
                   .overdue = overdue,
                   .node_address = pod.node_address});
  }
  return out;
}

std::vector<std::string> PodSet::group_names(WallTime now, Nanoseconds forget_after) const {
  std::vector<std::string> out;
  for (const auto& [name, group] : groups_) {
    if (!name.empty() && (!group.pods.empty() || abs(now - group.emptied) < forget_after))
      out.push_back(name);
  }
  return out;
}

}  // namespace qw::members
