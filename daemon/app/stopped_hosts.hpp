#pragma once
#include <span>

#include "daemon/app/host_aliases.hpp"

namespace qw {

/// Sorts the hosts of the members into those that stop, those that are known to be other machines, and the
/// rest.
class StoppedHosts {
 public:
  /// `others` are the hosts of targets that are not clusters. `evidence` and `clusters` must stay valid for
  /// as long as request() is called.
  StoppedHosts(const HostEvidence& evidence, std::span<const std::string> requested,
               const RisksByTarget& clusters, HostSet others = {});

  /// Replaces the requested hosts.
  void request(std::span<const std::string> requested);
  bool is_known(const std::string& requested) const;
  /// The requested machine under the names that targets use.
  const HostSet& hosts_of(const std::string& requested) const { return requested_.at(requested).hosts; }
  /// As predict_stop(), but unknown instead of yes or nothing if a member may be on a requested machine under
  /// another address. `cluster` and `stores` must be among the constructor's clusters.
  std::optional<StopOutcome> predict(const Risks& cluster, const RisksByTarget& stores = {},
                                     std::span<const std::string> accepted = {},
                                     const WaiversByTarget& of_stores = {}) const;

 private:
  struct Requested {
    Machine machine;
    HostSet hosts;
    HostSet siblings;              ///< the aliases of hosts that run the same server of the same cluster
    bool is_machine_name = false;  ///< not merely the address of a member
  };
  void add_siblings(const Risks& cluster, Requested& into) const;
  static bool is_other_machine(const Requested& requested, const std::string& host, const Machine& machine);
  void add_unplaced(const Risks& cluster, std::map<std::string, std::string>& into) const;
  std::string describe_unplaced(const std::map<std::string, std::string>& members) const;

  HostAliases aliases_;
  const RisksByTarget* clusters_;
  HostSet with_members_, known_;
  std::map<std::string, Machine> machines_;  ///< by the name that a target uses
  std::map<std::string, Requested> requested_;
  HostSet stopped_;
};

}  // namespace qw
