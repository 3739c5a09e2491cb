#pragma once
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/causes/resource.hpp"
#include "daemon/core/model/observation.hpp"

namespace qw::causes {

/// What the inference knows beside the observations.
struct Site {
  std::string own;  ///< the daemon's host; empty if no member runs there
  /// The hosts that run members of clusters. Only their traffic shows whether one of them is partitioned.
  std::set<std::string, std::less<>> cluster_hosts;
  SteadyTime now;
  bool single_round = false;  ///< all observations are from one instant
  bool has_lost_most_peers = false;
  std::size_t mesh_size = 0;     ///< of the largest mesh that includes this daemon
  bool has_lost_target = false;  ///< most members of another target are unreachable
  std::map<std::string, std::string, std::less<>> zones = {};  ///< by host
  std::string own_in_mesh = {};                                ///< as Viewpoint::own_in_mesh

  bool is_own(std::string_view host) const { return host == own || (!host.empty() && host == own_in_mesh); }
};

/// The model of the installation: which resources each observation depends on.
class Dependencies {
 public:
  /// Keeps pointers to both.
  Dependencies(std::span<const Observation* const> observations, const Site& site);

  /// The resources whose fault could produce this failure.
  std::vector<Resource> suspects_of(const Observation& failure) const;
  /// The resources that must have worked. Even a failure can show that a host is running.
  std::vector<Resource> proven_by(const Observation& observation) const;

 private:
  void add_network(const Observation& observation, Resource::Mode mode, std::vector<Resource>& out) const;
  void add_cut_suspects(const Observation& failure, std::vector<Resource>& out) const;
  /// Adds the resources that have direct evidence of a fault.
  void add_if_evident(std::vector<Resource> resources, std::vector<Resource>& out) const;
  /// Adds the disk of `host` if it is reported as faulty, and servers did not go on working with that fault.
  void add_disk(std::string_view host, const Observation& failure, std::vector<Resource>& out) const;
  std::vector<Resource> degraded_network(const Observation& failure) const;
  std::vector<Resource> suspects_of_probe(const Observation& failure) const;
  std::vector<Resource> suspects_of_report(const Observation& failure) const;
  void add_proven_by_probe(const Observation& observation, std::vector<Resource>& out) const;
  void add_proven_by_report(const Observation& observation, std::vector<Resource>& out) const;
  bool is_running(std::string_view host, SteadyTime since) const;
  /// Whether the member of a failed probe has exchanged data with a peer since.
  bool still_replicates(const Observation& failure) const;
  /// Finds what the servers that hang or stall have in common.
  void find_shared_stalls(std::span<const Observation* const> observations);

  const Site* site_;
  std::set<Resource> evident_;   ///< degraded links and paths that harm connections
  std::set<Resource> measured_;  ///< all degraded links and paths
  /// By host: its disk can explain the failures that began until this time.
  std::map<std::string_view, SteadyTime> disk_explains_until_;
  std::map<std::string_view, SteadyTime> last_alive_;
  std::map<std::string_view, SteadyTime> last_replicated_;  ///< by member
  std::set<Resource> stalling_;                             ///< disks and paths, without direct evidence
};

}  // namespace qw::causes
