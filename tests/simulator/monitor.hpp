#pragma once
#include <memory>
#include <span>

#include "daemon/alerting/notify/simulated_delivery.hpp"
#include "daemon/app/inputs.hpp"
#include "daemon/history/replay/rule_player.hpp"
#include "daemon/peers/placement/own_claims.hpp"
#include "tests/simulator/model/receiver.hpp"
#include "tests/simulator/prober.hpp"

namespace qw::sim {

/// One daemon: the real signals, pipeline, placement and outbox, without their sockets and files.
class Monitor {
 public:
  using Clusters = std::span<const std::unique_ptr<Cluster>>;
  using Peers = std::span<const std::unique_ptr<Monitor>>;

  Monitor(const Environment& environment, Clusters clusters, Index number, Receiver& receiver);

  /// Runs the environment's current second.
  void step(Peers peers);
  bool is_running() const { return process_ && !environment_->has(FaultKind::daemon_paused, number_); }
  /// Whether at least some of its requests reach Alertmanager.
  bool can_deliver() const;
  /// Whether it has started or reloaded its configuration in the current second.
  bool has_changed() const { return changed_at_ == environment_->now(); }
  /// Whether a probe round of the cluster has begun in the current second.
  bool has_probed(Index cluster) const { return probed_at_[cluster] == environment_->now(); }
  /// Whether it has taken a cluster whose only server is on its own host, and thus shares that clock.
  bool probes_only_own_host(Index cluster) const;
  const replay::RulePlayer& player() const { return player_; }

 private:
  /// What a restart loses.
  struct Process {
    placement::Placement placement;
    placement::OwnClaims claims{placement};
    std::vector<TargetId> targets;  ///< of the loaded configuration
    std::map<TargetId, rules::SavedState> copies;
    std::map<TargetId, Prober> probers;
    std::multimap<SteadyTime, RoundPtr> unfinished;
  };

  SteadyTime now() const { return steady_at(environment_->now()); }
  Index host() const { return environment_->scenario().daemons[number_]; }
  Pipeline::Configuration configuration() const;
  void start();
  std::vector<TargetId> configured_targets() const;
  void follow_configuration();
  void probe(Peers peers);
  std::optional<std::string> observations_on(Peers peers, Index peer_host) const;
  bool reaches(const Monitor& peer) const;
  placement::Look claims_reply() const;
  void place(Peers peers);
  void copy_alerts(const Monitor& peer, const TargetId& target);
  void carry_out(const placement::Move& move);
  std::optional<notify::SimulatedDelivery::Failure> send(const std::vector<AlertPtr>& alerts);

  const Environment* environment_;
  Clusters clusters_;
  Index number_;
  Receiver* receiver_;
  const Inputs* inputs_;
  std::vector<TuningPtr> tunings_;  ///< by cluster
  notify::SimulatedDelivery delivery_;
  replay::RulePlayer player_;
  std::unique_ptr<Process> process_;
  Index requests_ = 0;
  int changed_at_ = -1;
  std::vector<int> probed_at_ = std::vector<int>(clusters_.size(), -1);
};

}  // namespace qw::sim
