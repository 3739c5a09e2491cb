#include "daemon/alerting/causes/cause.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace qw::causes {
namespace {

struct KindNames {
  std::string_view label, alert;
};
constexpr std::array<KindNames, 11> kKindNames{{{"monitor_isolated", "QuorumwatchMonitorIsolated"},
                                                {"resolver_failing", "QuorumwatchProbingBlocked"},
                                                {"login_rejected", "QuorumwatchProbingBlocked"},
                                                {"host_unreachable", "QuorumwatchHostUnreachable"},
                                                {"host_partitioned", "QuorumwatchHostPartitioned"},
                                                {"disk_fault", "QuorumwatchDiskFault"},
                                                {"link_fault", "QuorumwatchLinkFault"},
                                                {"bad_path", "QuorumwatchLinkFault"},
                                                {"process_unresponsive", ""},
                                                {"member_isolated", ""},
                                                {"clock_skewed", "QuorumwatchHostClockSkewed"}}};

}  // namespace

std::string_view name(Kind kind) {
  return kKindNames.at(std::to_underlying(kind)).label;
}

std::string_view alert_of(Kind kind) {
  return kKindNames.at(std::to_underlying(kind)).alert;
}

const Affected* Cause::find(const TargetId& target) const {
  const auto found = std::ranges::find(affected, target, &Affected::target);
  return found == affected.end() ? nullptr : &*found;
}

std::pair<std::string_view, std::string_view> Cause::ends() const {
  if (peer.empty() || host < peer) return {host, peer};
  return {peer, host};
}

std::string describe(const TargetId& target) {
  return target.system + " " + target.name;
}

}  // namespace qw::causes
