#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/history/change_log.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/history/recording/recorder.hpp"
#include "daemon/peers/placement_service.hpp"
#include "daemon/targets/discovery/watch.hpp"
#include "daemon/targets/schedule/scheduler.hpp"
#include "daemon/web/metrics/self_metrics.hpp"

namespace qw {

/// The targets of the configuration: which of them this daemon asks, whom it asks about each, and where their
/// rounds go.
class WatchedTargets final : public schedule::Observer {
 public:
  struct Parts {
    asio::any_io_executor executor;
    const Clock& clock;
    net::Net& net;
    net::Resolver& resolver;
    async::WorkerPool& pool;
    async::WorkerPool& disk;
    store::Store& store;
    exporting::SelfMetrics& self;
    Chronicle& chronicle;
    RuleService& rules;
    recording::Recorder& recorder;
    probes::LastHeard last_heard;
    async::TaskGroup::OnBug on_bug;
    std::string storage;  ///< empty: nothing is kept
  };
  explicit WatchedTargets(Parts parts);

  /// What a system says on this host at this moment, for the daemon of another host.
  Task<net::ServerReply> local_reply(std::string system);

  /// Looks for the members that a configuration does not name, and writes into it what was found. For
  /// adopt().
  Task<std::shared_ptr<members::Targets>> find_members(config::Config& config);
  /// Watches the targets of `config`, all or nothing; `config` is kept by reference until the next call.
  /// Errors tell what cannot be made; then everything is as before.
  std::vector<Error> replace(const config::Config& config);
  /// The configuration of the last replace() is in effect; `found` is of find_members().
  void adopt(config::Config& config, std::shared_ptr<members::Targets> found);

  /// Both run until they are cancelled.
  Task<void> run_placement() { return placement_.run(); }
  Task<void> run_members(std::function<Task<void>()> update_targets) {
    return members_.run(std::move(update_targets));
  }
  Task<void> stop();

  /// Those that this daemon asks.
  std::vector<TargetId> asked_here(const config::Config& config) const;
  std::size_t size() const { return scheduler_.size(); }
  std::size_t in_flight() const { return scheduler_.in_flight(); }
  std::size_t answering() const { return answering_.size(); }
  /// Whether each target has had its first round, or time enough for it.
  bool ready();
  std::vector<members::Standing> discovery() const { return members_.standings(); }
  const placement::Standings& placement() const { return placement_.placement().standings(); }
  const causes::Causes& causes() const { return parts_.rules.pipeline().causes(); }
  store::SnapshotPtr snapshot() const { return parts_.store.snapshot(); }
  void request_risks(const TargetId& id, SteadyTime since) { scheduler_.request_risks(id, since); }
  net::Net& net() { return parts_.net; }
  /// /api/v1/observations
  net::ServerReply observations_reply();
  /// What other daemons ask about the placement.
  PlacementService& placing() { return placement_; }

 private:
  probes::ProbeContext context();
  std::optional<probes::Absences> earlier_absences(const TargetId& id);
  std::vector<Error> schedule(const config::Config& config);
  Result<void> on_members(const TargetId& id, const config::FoundPlan& plan, std::uint64_t fingerprint);
  void on_member_news(const members::News& news);
  std::string hand_over(const TargetId& target) const;
  void on_move(const placement::Move& move, std::optional<rules::SavedState> alerts);

  void on_start(const TargetId& id, Nanoseconds late) override;
  void on_missed(const TargetId& id, std::uint64_t rounds) override;
  Task<RoundPtr> prepare(RoundPtr round) override;
  void on_round(RoundPtr round, SteadyTime due) override;
  void on_removed(const TargetId& id) override;
  void on_exchanged(const TargetId& id) override;

  struct Handed {
    SteadyTime seen;
    probes::Absences absences;
  };

  Parts parts_;
  std::map<TargetId, Handed> handed_;  ///< from a take-over to the target's first answer
  std::map<std::string, std::weak_ptr<probes::LocalWord>> offered_;  ///< by system
  config::Config* config_ = nullptr;                                 ///< the one in effect; null: none is yet
  probes::PortSystems ports_;                                        ///< of `config_`
  members::Watch members_;
  /// Who is on no list any more, until the target's rounds leave them out.
  std::map<TargetId, std::vector<std::string>> leaving_;
  ChangeLog changes_;
  std::map<TargetId, SteadyTime> unready_;  ///< targets whose first round is waited for, and how long
  std::set<TargetId> answering_;            ///< targets whose last round was answered
  PlacementService placement_;
  schedule::Scheduler scheduler_;
};

}  // namespace qw
