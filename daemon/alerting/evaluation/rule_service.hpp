#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/evaluation/rule_runner.hpp"
#include "daemon/core/async/slots.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/web/api/query_api.hpp"
#include "daemon/web/metrics/own_samples.hpp"
#include "daemon/web/metrics/self_metrics.hpp"
#include "daemon/web/pages/alert_view.hpp"

namespace qw {

/// The rules as a part of the daemon: the runner with all that it needs, and what is asked about it over
/// HTTP.
class RuleService {
 public:
  /// The daemon's own metrics as of some time after this one.
  using OwnMetrics = std::function<exporting::SelfMetrics::Collected(SteadyTime)>;
  struct Parts {
    asio::any_io_executor executor;
    const Clock& clock;
    store::Store& store;
    async::WorkerPool& pool;  ///< as RuleRunner's
    async::WorkerPool& disk;
    async::WorkerPool& http;
    async::TaskGroup::OnBug on_bug;
    std::function<void(AlertsPtr)> publish;
    /// As RuleRunner's.
    std::function<void(const rules::RuleEngine&, bool restored)> on_alerts;
    /// The daemon's own metrics, which rules see as they see those of targets.
    OwnMetrics own_metrics;
    rules::SuppressionOf suppression;
    std::string folder;  ///< of the state; empty: none is kept
  };
  explicit RuleService(const Parts& parts);

  /// `targets`: those that this daemon asks. `url`: how people reach it.
  void configure(const config::Config& config, const std::vector<TargetId>& targets,
                 std::vector<rules::RuleGroup> groups, const std::string& url);
  void start();
  /// Ends the evaluation and saves the state once more.
  Task<void> stop();

  void on_round(const Round& round, bool news) { runner_.on_round(round, news); }
  void on_causes(const Round& series) { runner_.on_causes(series); }
  void on_removed(const TargetId& target) { runner_.on_removed(target); }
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
  exporting::QuerySettings queries() const;

  /// /api/v1/rules and /api/v1/alerts, as Prometheus answers them.
  Task<net::ServerReply> all_rules(std::string query) const;
  Task<net::ServerReply> active_alerts() const;
  /// Why an alert fires or not: /api/v1/explain, and the same as a page at /alert/NAME.
  Task<net::ServerReply> explain(std::string query);
  Task<net::ServerReply> alert_page(std::string alert);
  /// /graph: where the links of Prometheus' templates lead.
  net::ServerReply graph(std::string_view query) const;
  /// For the status page; `name`: of the alerts that are wanted, empty for all.
  status::AlertViews alerts(std::string_view name = "") const;

 private:
  Task<Result<std::string>> explanation(std::string alert);
  /// Users may leave out the prefix of the shipped alerts.
  std::string full_name(const std::string& alert) const;
  std::string not_known(std::string_view alert) const;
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
  async::WorkerPool& http_;
  std::shared_ptr<async::Slots> explaining_ = std::make_shared<async::Slots>(1);  ///< at a time
  OwnMetrics own_metrics_;
  rules::SuppressionOf suppression_;
  exporting::OwnSamples own_samples_;
  std::string own_host_;  ///< added to the daemon's own metrics for the rules; empty: nothing is
  Nanoseconds interval_ = std::chrono::seconds(5);
  async::TaskGroup tasks_;
};

/// What the configuration says of all groups. `url`: how people reach this daemon.
rules::GroupSettings settings_of(const config::Config& config, const std::string& url);

/// Where the state of alerts is kept: the flag, or what systemd says ($STATE_DIRECTORY); empty: nowhere.
std::string state_folder(const std::string& flag);

}  // namespace qw
