#pragma once
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/risk_facts.hpp"
#include "daemon/core/model/round.hpp"

/// Predicts what happens to a cluster if a set of hosts loses power.
namespace qw {

/// Keeps the first of the requirements that differ only in their scope, unless a member is `derived`.
void merge_requirements(std::vector<Requirement>& requirements);

/// False for targets that only measure, such as `nodes` and `dns`.
bool is_cluster(std::string_view system);

/// Whether the text has the form of a host name or an IP address, without a port.
bool is_valid_host(std::string_view text);

/// Later values are worse.
enum class StopAnswer : std::uint8_t { yes, unknown, no };
inline constexpr std::array<std::string_view, 3> kStopAnswerNames{"yes", "unknown", "no"};

struct StopOutcome {
  StopAnswer answer = StopAnswer::yes;
  std::string reason = {};
  bool permanent = false;  ///< waiting cannot turn the answer into yes
  bool accepted = false;   ///< the caller has accepted a permanent risk
  bool failover = false;
  bool may_lose_data = false;
  /// The consequence and the remedy, if a cluster that is built for redundancy would fail even in full
  /// health.
  std::string weakness = {};
  /// What accepts the permanent risk: ":RISK" or "SCOPE:RISK". Empty if the risk belongs to another target.
  std::string waiver = {};
  std::optional<Nanoseconds> pause = std::nullopt;  ///< of the failover
};

/// A target's requirements with the state of each member. probes/signals/redundancy builds it.
struct Risks {
  struct Leader {
    std::string member;
    std::map<std::string, std::string> lag = {};  ///< by replica: "12 bytes"
  };
  SteadyTime as_of = {};                     ///< of the oldest evidence
  std::map<std::string, std::string> hosts;  ///< by member; empty if the member could be on any host
  std::set<std::string> terminating;         ///< members that count as stopped
  std::vector<Requirement> requirements;     ///< no member is `derived`
  std::map<std::string, Leader> leaders;     ///< by scope
  bool settled = true;                       ///< false during a fault, which may hide members from a probe
  bool managed = false;                      ///< a provider runs all members
  std::optional<Nanoseconds> failover_time;
  std::vector<RiskySetting> settings;
  std::map<std::string, StopOutcome> by_host;  ///< the outcome if that host alone stops
};
using RisksByTarget = std::map<TargetId, std::shared_ptr<const Risks>>;
using HostSet = std::set<std::string, std::less<>>;

/// The stores that `requirements` depend on, directly or through another store. `find` may return null.
RisksByTarget stores_of(std::span<const Requirement> requirements,
                        const std::function<std::shared_ptr<const Risks>(const TargetId&)>& find);

/// Each waiver is ":RISK" or "SCOPE:RISK". "SCOPE" covers every permanent risk of a scope, and "" of the
/// target.
using WaiversByTarget = std::map<TargetId, std::vector<std::string>>;

/// Nothing if neither the cluster nor its `stores` can have a member on `hosts`. A named risk that is
/// accepted for the cluster's failover manager, in `of_stores`, is also accepted for the cluster.
std::optional<StopOutcome> predict_stop(const Risks& cluster, const HostSet& hosts,
                                        const RisksByTarget& stores = {},
                                        std::span<const std::string> accepted = {},
                                        const WaiversByTarget& of_stores = {});

}  // namespace qw
