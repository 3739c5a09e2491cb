#include "probes/pod_hosts.hpp"

#include <memory>
#include <string>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::probes {

void PodHosts::observe(const std::vector<MemberPod>& pods) {
  if (pods == pods_) return;
  pods_ = pods;
  outdated_ = true;
}

const TuningPtr& PodHosts::apply(const TuningPtr& configured) {
  if (!std::exchange(outdated_, false) && configured == configured_) return result_;
  result_ = configured_ = configured;
  if (pods_.empty()) return result_;
  auto tuning = configured ? *configured : Tuning();
  auto hosts = tuning.hosts ? *tuning.hosts : HostNames();
  for (const auto& pod : pods_) {
    if (pod.node.empty()) continue;
    // `hosts` may list the node's name under another name.
    hosts.insert_or_assign(std::string(host_of(pod.member)),
                           std::string(machine_of(configured.get(), pod.node)));
  }
  tuning.hosts = std::make_shared<const HostNames>(std::move(hosts));
  result_ = std::make_shared<const Tuning>(std::move(tuning));
  return result_;
}

}  // namespace qw::probes
