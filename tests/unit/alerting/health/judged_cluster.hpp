#pragma once
#include <set>
#include <string>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/history/journal/watch.hpp"
#include "tests/simulator/prober.hpp"

namespace qw::health {

using Alerts = std::multiset<std::string_view>;

/// Passes the rounds of one of the simulator's clusters to a verdict, every 5 s. The test supplies the
/// causes.
class JudgedCluster {
 public:
  explicit JudgedCluster(const std::string& system = "postgres")
      : scenario_(sim::parse_scenario(system + " hosts=0,1,2")) {
    watch_.follow(verdict());
    run(20);
  }

  /// Adds what the model does not have to the facts that the verdict sees.
  std::function<void(Facts&)> edit;
  causes::ReachedMembers reached_by_peers;

  TargetId id() const { return cluster_->id(); }
  Verdict& verdict() { return engine_.verdict(); }
  rules::RuleEngine& engine() { return engine_; }
  const journal::Watch& watch() const { return watch_; }
  SteadyTime now() const { return sim::steady_at(environment_.now()); }

  /// `faults` are statements of a scenario, without their times. Returns the alerts after the last round.
  Alerts run(int length, const std::string& faults = "") {
    scenario_.faults = sim::parse_scenario("etcd hosts=0;" + faults).faults;
    const int end = environment_.now() + length;
    for (auto& fault : scenario_.faults) fault.length = end + 1;
    while (environment_.now() < end) {
      environment_.set_time(environment_.now() + 1);
      cluster_->step();
      if (environment_.now() % 5 != 0) continue;
      if (!prober_) prober_.emplace(environment_, *cluster_, 0);
      const auto round = std::make_shared<Round>(*prober_->measure());
      if (edit) edit(*round->facts);
      verdict().on_round(*round, reached_by_peers);
      watch_.on_round(*round, verdict().problems_of(id()));
    }
    return alerts();
  }

  /// Without the warnings about members.
  Problems problems() {
    auto out = verdict().problems();
    std::erase_if(out, [this](const Problem& problem) {
      return problem.target == id() && problem.code->severity != Severity::critical;
    });
    return out;
  }

  Alerts alerts() {
    Alerts out;
    for (const auto& problem : problems()) {
      if (problem.stage == Stage::reported)
        out.insert(problem.code->alert.substr(std::string_view("Quorumwatch").size()));
    }
    return out;
  }

  void diagnose(causes::Kind kind) {
    const causes::Affected affected{.target = id(),
                                    .members = {"10.0.0.1:5432", "10.0.0.1:2379"},
                                    .blind = kind == causes::Kind::monitor_isolated};
    verdict().on_causes({{.kind = kind,
                          .host = "10.0.0.1",
                          .summary = "A fault.",
                          .affected = {affected},
                          .critical = true}});
  }

  /// The daemon is down for 10 minutes, and continues from its state file.
  void restart() {
    const auto saved = rules::encode_state(engine_.save(0));
    const auto policy = verdict().policy();
    engine_ = rules::RuleEngine();
    watch_.follow(verdict());
    verdict().policy() = policy;
    engine_.restore(rules::decode_state(saved).value(), 0);
    environment_.set_time(environment_.now() + 600);
    prober_.reset();
  }

 private:
  sim::Scenario scenario_;
  sim::Environment environment_{scenario_};
  std::unique_ptr<sim::Cluster> cluster_ = sim::make_cluster(environment_, 0);
  std::optional<sim::Prober> prober_;
  rules::RuleEngine engine_;
  journal::Watch watch_;
};

}  // namespace qw::health
