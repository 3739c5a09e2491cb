#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/evaluation/rule_runner.hpp"

namespace qw {

/// The rules as a part of the daemon: the runner with all that it needs.
class RuleService {
 public:
  /// The daemon's own samples as of some time after `after`, which is in `finished`. `host` is their label,
  /// if not empty.
  using OwnMetrics = std::function<Round(SteadyTime after, const std::string& host)>;
  struct Parts {
    asio::any_io_executor executor;
    const Clock& clock;
    store::Store& store;
    async::WorkerPool& pool;  ///< as RuleRunner's
    async::WorkerPool& disk;
    async::TaskGroup::OnBug on_bug;
    std::function<void(AlertsPtr)> publish;
    /// As RuleRunner's.
    std::function<void(const rules::RuleEngine&, bool restored)> on_alerts;
    /// The daemon's own metrics, which rules see as they see those of targets.
    OwnMetrics own_metrics;
    std::string folder;  ///< of the state; empty: none is kept
  };
  explicit RuleService(const Parts& parts);

  /// `targets`: those that this daemon asks. `url`: how people reach it.
  void configure(const config::Config& config, const std::vector<TargetId>& targets,
                 std::vector<rules::RuleGroup> groups, const std::string& url);
  void start();
  /// Ends the evaluation and saves the state once more.
  Task<void> stop();

  Pipeline& pipeline() { return runner_.pipeline(); }
  health::Verdict& verdict() { return pipeline().engine().verdict(); }
  const health::Verdict& verdict() const { return runner_.engine().verdict(); }
  /// As RuleRunner's.
  void take(const TargetId& target, std::optional<rules::SavedState> alerts) {
    runner_.take(target, std::move(alerts));
  }
  void let_go(const TargetId& target) { runner_.let_go(target); }
  void inherit(rules::SavedState alerts) { runner_.inherit(std::move(alerts)); }
  /// The alerts of a target, for a daemon that is to go on with them.
  rules::SavedState alerts_of(const TargetId& target) const;
  /// What the service manager is told about.
  const RuleRunner& runner() const { return runner_; }
  const RuleMetrics& metrics() const { return metrics_; }

  /// What it evaluates.
  std::vector<rules::RuleGroup> groups() const;

  /// What finds the series that the rules see, and how queries have the same answers as rules.
  promql::StoreIndex& index() { return index_; }
  const promql::Options& promql_options() const { return promql_; }
  Nanoseconds line() const { return line_; }
  const std::string& url() const { return own_url_; }
  const store::Store& store() const { return store_; }
  const std::vector<std::string>& disabled() const { return disabled_; }

 private:
  Task<void> remember_own_metrics();

  const Clock& clock_;
  Nanoseconds line_;  ///< wall minus steady time at the start
  promql::StoreIndex index_;
  RuleMetrics metrics_;
  RuleRunner runner_;
  promql::Options promql_;
  std::vector<std::string> disabled_;  ///< names of alerts that rules.overrides disables
  std::string own_url_;                ///< as alerts carry it
  store::Store& store_;
  OwnMetrics own_metrics_;
  std::string own_host_;  ///< added to the daemon's own metrics for the rules; empty: nothing is
  Nanoseconds interval_ = std::chrono::seconds(5);
  async::TaskGroup tasks_;
};

/// What the configuration says of all groups. `url`: how people reach this daemon.
rules::GroupSettings settings_of(const config::Config& config, const std::string& url);

/// Where the state of alerts is kept: the flag, or what systemd says ($STATE_DIRECTORY); empty: nowhere.
std::string state_folder(const std::string& flag);

}  // namespace qw
