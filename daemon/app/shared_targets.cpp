#include "daemon/app/shared_targets.hpp"

#include <algorithm>

#include "daemon/core/base/log.hpp"

namespace qw {
namespace {

/// Allows a daemon on each member of a large quorum.
constexpr std::size_t kMaxDaemonsPerCluster = 7;

bool is_cluster_of_every_daemon(const config::TargetConfig& target) {
  constexpr std::string_view kPerNode[]{"host", "nodes", "clocks", "dns", "multipath", "pacemaker"};
  return !target.common.one_node && std::ranges::count(kPerNode, target.common.system) == 0;
}

}  // namespace

Task<void> warn_of_shared_targets(const Clock& clock, const Configuration& configuration,
                                  PeerDaemons& peers) {
  while (true) {
    // The first Pods of an installation start before DNS lists the others.
    Nanoseconds pause = std::chrono::minutes(1);
    const auto& targets = configuration.config().targets;
    if (const auto shared = std::ranges::find_if(targets, is_cluster_of_every_daemon);
        shared != targets.end()) {
      const std::string name = shared->common.name;
      const auto directory = co_await peers.directory();
      if (directory->peers.size() > kMaxDaemonsPerCluster) {
        pause = std::chrono::hours(1);
        log::warning(
            "every daemon with this configuration connects to the same cluster, which can exhaust its "
            "connections; "
            "probe it from two or three daemons (Helm: clusters.config.targets), or set placement: one_node",
            {{"target", name}, {"peers", std::to_string(directory->peers.size())}});
      }
    }
    const bool slept = co_await async::sleep_until(clock.steady() + pause);
    if (!slept) co_return;
  }
}

}  // namespace qw
