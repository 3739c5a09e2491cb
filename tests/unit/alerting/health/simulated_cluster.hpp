#pragma once
#include <cstdint>
#include <set>
#include <string>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {

enum class Symptom : std::uint8_t {
  down,
  no_quorum,
  no_leader,
  commits_hang,
  writes_refused,
  shards_offline,
  login_rejected,
  leader_unseen,  ///< only the follower responds, and it reports nothing
  split,
};
using Symptoms = std::set<Symptom>;
using Alerts = std::multiset<std::string_view>;

/// Passes the rounds of a cluster with a leader and a follower to a verdict, every 5 s.
class SimulatedCluster {
 public:
  static constexpr int kInterval = 5;
  static constexpr std::string_view kLeader = "10.0.0.1:1", kFollower = "10.0.0.2:1";

  explicit SimulatedCluster(bool explain = true) { verdict().policy().explain = explain; }

  static TargetId id() { return {.system = "etcd", .name = "control"}; }
  Verdict& verdict() { return engine_.verdict(); }
  rules::RuleEngine& engine() { return engine_; }
  SteadyTime now() const { return now_; }

  /// Returns the alerts after the last round.
  Alerts run(int seconds, const Symptoms& symptoms = {}) {
    for (int passed = 0; passed < seconds; passed += kInterval) verdict().on_round(next_round(symptoms));
    return alerts();
  }

  /// Without the warnings about members.
  Problems problems() {
    auto out = verdict().problems();
    std::erase_if(out, [](const Problem& problem) {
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
    const causes::Affected affected{
        .target = id(), .members = {std::string(kLeader)}, .blind = kind == causes::Kind::monitor_isolated};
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
    verdict().policy() = policy;
    engine_.restore(rules::decode_state(saved).value(), 0);
    now_ += std::chrono::minutes(10);
    number_ = 0;
    absent_ = refused_ = 0;
  }

  Round next_round(const Symptoms& symptoms) {
    using enum Symptom;
    Round round;
    round.target = id();
    round.number = ++number_;
    round.started = round.finished = now_ += std::chrono::seconds(kInterval);
    round.at = WallTime(now_.time_since_epoch());
    round.success = !symptoms.contains(down) && !symptoms.contains(login_rejected);
    const bool is_visible = round.success && !symptoms.contains(leader_unseen);
    const auto error = symptoms.contains(login_rejected) ? ErrorKind::rejected : ErrorKind::timeout;
    add(metric::kProbeSuccess, round.success ? 1 : 0);
    for (const auto& [member, responds] :
         {std::pair(kLeader, is_visible), std::pair(kFollower, round.success)}) {
      add(metric::kMemberUp, responds ? 1 : 0, {{"member", member}});
      if (!responds) round.facts->unanswered.push_back({std::string(member), {}, Error(error, "failed")});
    }
    absent_ = is_visible && symptoms.contains(no_leader) ? absent_ + kInterval : 0;
    refused_ = is_visible && symptoms.contains(writes_refused) ? refused_ + kInterval : 0;
    if (round.success) add(metric::kLeaderClaim, 0, {{"member", kFollower}});
    if (is_visible) add_signals(symptoms);
    round.samples = samples_.take();
    round.layout = samples_.layout();
    return round;
  }

 private:
  void add(std::string_view name, double value, std::initializer_list<Samples::Label> labels = {}) {
    static std::map<std::string_view, MetricFamily> families;
    const MetricFamily family{.name = name, .type = MetricType::gauge, .help = "", .labels = ""};
    samples_.add(families.try_emplace(name, family).first->second, value, labels);
  }

  void add_signals(const Symptoms& symptoms) {
    using enum Symptom;
    add(metric::kLeaderClaim, absent_ > 0 ? 0 : 1, {{"member", kLeader}});
    add(metric::kLeaderAbsentSeconds, absent_);
    add(metric::kLeaderAbsentLimitSeconds, 19);
    add(metric::kQuorumMembers, 2);
    add(metric::kQuorumFailuresTolerated, symptoms.contains(no_quorum) ? -1 : 0);
    add(metric::kCommitsHanging, symptoms.contains(commits_hang) ? 1 : 0, {{"member", kLeader}});
    add(metric::kShardsLeaderless, symptoms.contains(shards_offline) ? 3 : 0);
    add(metric::kSplitBrain, symptoms.contains(split) ? 1 : 0, {{"kind", "unfenced"}});
    if (refused_ > 0) add(metric::kServiceOutageSeconds, refused_, {{"operation", "write"}});
  }

  rules::RuleEngine engine_;
  Samples samples_{"etcd", "control"};
  SteadyTime now_{std::chrono::hours(1)};
  std::uint64_t number_ = 0;
  double absent_ = 0, refused_ = 0;
};

}  // namespace qw::health
