#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/round.hpp"
#include "tests/simulator/model/environment.hpp"
#include "tests/simulator/model/truth.hpp"

namespace qw::sim {

inline constexpr Nanoseconds kRoundTrip = std::chrono::milliseconds(2);

/// The reply of the daemon on a host to a request for its observations. Nothing if no daemon runs there.
using ObservationSource = std::function<std::optional<std::string>(Index host)>;

/// One poll of a cluster by a daemon.
struct Poll {
  Index daemon = 0;
  std::string only;  ///< the member to poll again; empty for all
  RequestTimes times;
  SteadyTime deadline;
  std::span<const TrainQuestion> trains = {};  ///< if not empty, the poll only sends these packets
  ObservationSource observations_of = {};
  Facts facts = {};
};

/// A cluster under steady writes. It returns the facts that the system's probe would report.
class Cluster {
 public:
  Cluster(const Environment& environment, Index number) : environment_(&environment), number_(number) {}
  virtual ~Cluster() = default;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  /// Advances to the environment's time, by one second.
  Harms step();
  virtual void respond(Poll& poll) const = 0;
  virtual Sight sight_of(Index daemon) const;
  /// By consumer, in the second of the last step.
  virtual std::vector<Activity> activities() const { return {}; }

  const ClusterPlan& plan() const { return env().scenario().clusters[number_]; }
  /// The name is empty while the target is removed from the configuration.
  TargetId id() const;

 protected:
  enum class Process : std::uint8_t { running, stopped, hanging };

  /// The part of step() that depends on the system.
  virtual Harms advance() = 0;

  const Environment& env() const { return *environment_; }
  int now() const { return env().now(); }
  Index size() const { return plan().hosts.size(); }
  Index host(Index member) const { return plan().hosts[member]; }
  Index own_host(Index daemon) const { return env().scenario().daemons[daemon]; }
  std::string lineage() const { return "c" + std::to_string(number_); }
  const Fault* find(FaultKind kind) const { return env().find(kind, number_); }
  bool has(FaultKind kind, std::optional<Index> part = std::nullopt) const {
    return env().has(kind, number_, part);
  }
  std::string address(Index member, Index port) const;

  /// Whether a rolling restart has stopped the member at this time.
  virtual bool is_restarting(Index member, int at) const;
  Process process(Index member) const;
  bool runs(Index member) const { return process(member) == Process::running; }
  bool are_connected(Index a, Index b) const {
    return runs(a) && runs(b) && env().are_linked(host(a), host(b));
  }
  bool should_hand_over(Index leader) const {
    return has(FaultKind::switchover) || is_restarting(leader, now() + 2);
  }

  std::optional<Error> probe_error(Index daemon, Index member, Process state) const;
  bool responds_to(Index daemon, Index member) const { return !probe_error(daemon, member, process(member)); }
  /// Adds the response or the failure of one endpoint. Returns whether the endpoint's facts should follow.
  bool connect(Poll& poll, Index member, const std::string& endpoint, Process state) const;
  /// Marks the members that are down and the wrong clocks as decidable, as far as they are.
  void reveal_members(Index daemon, Sight& sight) const;
  /// Clocks are read only in scenarios with a clock fault, because their series slow down every run.
  void read_clock(Poll& poll, Index of_host, const std::string& endpoint, const std::string& source,
                  Nanoseconds resolution, Nanoseconds round_trip = kRoundTrip) const;
  void check_write(Poll& poll, const std::string& leader) const;
  static void add_reading(Poll& poll, std::string_view metric, double value,
                          std::vector<std::pair<std::string, std::string>> labels = {});

 private:
  const Environment* environment_;
  Index number_;
};

/// etcd, or Kafka with partitions and consumer groups.
std::unique_ptr<Cluster> make_raft_cluster(const Environment& environment, Index number);
/// PostgreSQL without a failover manager, or Redis with a Sentinel beside each server.
std::unique_ptr<Cluster> make_primary_cluster(const Environment& environment, Index number);
std::unique_ptr<Cluster> make_mesh_cluster(const Environment& environment, Index number);
std::unique_ptr<Cluster> make_cluster(const Environment& environment, Index number);

}  // namespace qw::sim
