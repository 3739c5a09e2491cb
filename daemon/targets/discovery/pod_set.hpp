#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/pod.hpp"
#include "probes/wire/kubernetes_pods.hpp"

namespace qw::members {

inline constexpr std::size_t kMaxPods = 5000;
/// The kubelet kills a Pod at the end of its grace period and needs a moment to remove it.
inline constexpr Nanoseconds kRemovalTime = std::chrono::seconds(10);

/// The Pods that match one selector, by group, and which of them are members. Pure.
class PodSet {
 public:
  struct Group {
    std::map<std::string, wire::KubernetesPod, std::less<>> pods;
    WallTime emptied;  ///< when its last Pod disappeared; meaningless while it has Pods
    bool operator==(const Group&) const = default;
  };
  /// Without `group_by`, all Pods are in the group "".
  using Groups = std::map<std::string, Group, std::less<>>;

  PodSet() = default;
  explicit PodSet(Groups groups);

  void replace(const std::vector<wire::KubernetesPod>& pods, WallTime now);
  void put(const wire::KubernetesPod& pod, WallTime now);
  void erase(std::string_view name, WallTime now);

  /// In order of name. A Pod that is being deleted in order is left out until its grace period is over.
  std::vector<Pod> members(std::string_view group, WallTime now) const;
  /// The label values that have a Pod, or had one within `forget_after`.
  std::vector<std::string> group_names(WallTime now, Nanoseconds forget_after) const;

  const Groups& groups() const { return groups_; }
  std::size_t size() const { return size_; }
  /// Changes whenever the content does.
  std::uint64_t revision() const { return revision_; }

 private:
  void drop_old_groups(WallTime now);

  Groups groups_;
  std::size_t size_ = 0;
  std::uint64_t revision_ = 0;
};

}  // namespace qw::members
