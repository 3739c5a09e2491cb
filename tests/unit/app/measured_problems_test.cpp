// Lag, consumers, clocks and packet loss from a probe round to what Alertmanager gets, with the shipped
// rules. problem_table/ has the cases that need no rules.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/alerting/rules/scraped_series.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/history/replay/rule_player.hpp"

namespace qw::measured_problems {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr MetricFamily gauge(std::string_view name) {
  return {.name = name, .type = MetricType::gauge, .help = "x", .labels = ""};
}
constexpr auto kReplicaLag = gauge(metric::kReplicationLagSeconds),
               kGroupLag = gauge(metric::kConsumerLagSeconds), kStatus = gauge(metric::kConsumerStatus),
               kMessages = gauge(metric::kConsumerLagMessages),
               kRetention = gauge(metric::kConsumerRetentionSeconds),
               kSlotSize = gauge(metric::kPostgresSlotRetainedBytes),
               kSlotActive = gauge(metric::kPostgresSlotActive);

std::vector<rules::RuleGroup> shipped_groups() {
  std::vector<rules::RuleGroup> out;
  for (const auto& [name, text] : builtin_rule_files())
    std::ranges::move(rules::read_rule_file(text, std::string(name)).groups, std::back_inserter(out));
  std::erase_if(out, [](const rules::RuleGroup& group) {
    return group.name != "quorumwatch-replication" && group.name != "quorumwatch-consumers";
  });
  return out;
}

rules::GroupSettings settings() {
  rules::GroupSettings out;
  out.interval = 15'000;
  out.external_labels = std::make_shared<const Labels>();
  return out;
}

/// One target, which is probed every 15 s.
class Installation {
 public:
  explicit Installation(std::vector<rules::RuleGroup> groups = shipped_groups())
      : player_(std::move(groups), settings()) {}

  Tuning tuning;
  std::function<void(Samples&)> measure;
  std::string unreachable_member;

  /// Returns the names of the firing alerts, without their prefix.
  std::multiset<std::string> run(Nanoseconds length) {
    for (const auto end = now_ + length; now_ < end;) {
      auto round = std::make_shared<Round>();
      round->target = id();
      round->number = ++number_;
      round->started = round->finished = now_ += 15s;
      round->at = WallTime(now_.time_since_epoch());
      round->success = true;
      round->tuning = std::make_shared<const Tuning>(tuning);
      if (!unreachable_member.empty()) {
        round->facts->unanswered.push_back(
            {.member = unreachable_member, .asked = {}, .error = Error(ErrorKind::timeout, "timed out")});
      }
      measure(samples_);
      round->samples = samples_.take();
      round->layout = samples_.layout();
      player_.observe(round);
    }
    std::multiset<std::string> out;
    for (const auto& alert : firing()) out.emplace(alert->labels.get("alertname").substr(11));
    return out;
  }

  std::vector<AlertPtr> firing() const {
    auto out = player_.engine().alerts(now_.time_since_epoch() / 1ms, {});
    std::erase_if(out, [](const AlertPtr& alert) { return alert->ends_at.has_value(); });
    return out;
  }
  /// Of the firing or ended alert with this name.
  std::string annotation(std::string_view alert, std::string_view name) const {
    for (const auto& sent : player_.engine().alerts(now_.time_since_epoch() / 1ms, {})) {
      if (sent->labels.get("alertname").ends_with(alert)) return std::string(sent->annotations.get(name));
    }
    return "no such alert";
  }
  static TargetId id() { return {.system = "postgres", .name = "orders"}; }
  const replay::RulePlayer& player() const { return player_; }

 private:
  replay::RulePlayer player_;
  Samples samples_{"postgres", "orders"};
  SteadyTime now_{1h};
  std::uint64_t number_ = 0;
};

void add_all_measurements(Samples& out) {
  out.add(kReplicaLag, 100, {{"member", "a"}});
  out.add(kGroupLag, 100, {{"consumer_group", "g"}, {"topic", "t"}});
  out.add(kMessages, 10, {{"consumer_group", "g"}, {"topic", "t"}});
  out.add(kRetention, 7200, {{"consumer_group", "g"}, {"topic", "t"}});
  out.add(kSlotSize, 1e6, {{"member", "p"}, {"slot", "s"}});
  out.add(kSlotActive, 0, {{"member", "p"}, {"slot", "s"}});
}

TEST(MeasuredProblems, ConfiguredThresholdsApplyInBothDirections) {
  Installation site;
  site.measure = add_all_measurements;
  EXPECT_THAT(site.run(6min), ElementsAre("ReplicationLag"));

  auto& set = site.tuning.thresholds;
  set[Threshold::replication_lag] = 200;
  set[Threshold::replication_lag_critical] = 50;
  set[Threshold::retention_margin] = 8000;
  set[Threshold::slot_retained_bytes] = 1000;
  auto& of_group = site.tuning.consumers.emplace_back().thresholds;
  of_group[Threshold::consumer_lag] = 20;
  of_group[Threshold::consumer_lag_critical] = 60;
  EXPECT_THAT(site.run(6min), ElementsAre("ConsumerLagLong", "ConsumerLagging", "ReplicationLagLong",
                                          "RetentionOvertakes", "SlotHoldsLog"));

  site.tuning = {};
  set[Threshold::replication_lag] = 200;
  EXPECT_THAT(site.run(45s), IsEmpty());
}

TEST(MeasuredProblems, AConfiguredSizeAlsoAppliesToAConnectedSlot) {
  Installation site;
  site.measure = [](Samples& out) {
    out.add(kSlotSize, 2000, {{"member", "a"}, {"slot", "cdc"}});
    out.add(kSlotActive, 1, {{"member", "a"}, {"slot", "cdc"}});
  };
  site.tuning.thresholds[Threshold::slot_retained_bytes] = 3000;
  EXPECT_THAT(site.run(6min), IsEmpty());
  site.tuning.thresholds[Threshold::slot_retained_bytes] = 1000;
  ASSERT_THAT(site.run(6min), ElementsAre("SlotHoldsLog"));
  EXPECT_THAT(site.firing().front()->annotations.get("description"),
              HasSubstr("is in use, but exceeds slot_retained_bytes"));
}

TEST(MeasuredProblems, ASlowConsumerWithOnlyACountHasNoLagInItsText) {
  Installation site;
  site.measure = [](Samples& out) {
    out.add(kStatus, 1, {{"topic", "jobs"}, {"status", "slow"}});
    out.add(kMessages, 600, {{"topic", "jobs"}});
  };
  ASSERT_THAT(site.run(12min), ElementsAre("ConsumerSlow"));
  const std::string description(site.firing().front()->annotations.get("description"));
  EXPECT_THAT(description, HasSubstr("600"));
  EXPECT_THAT(description, testing::Not(HasSubstr("The lag is")));
}

TEST(MeasuredProblems, AnAlertHasTheLabelsOfItsMeasurementAndItsValueInTheText) {
  Installation site;
  site.measure = add_all_measurements;
  ASSERT_THAT(site.run(2min), ElementsAre("ReplicationLag"));
  const auto alert = site.firing().front();
  EXPECT_EQ(alert->labels, (Labels{{"alertname", "QuorumwatchReplicationLag"},
                                   {"member", "a"},
                                   {"severity", "warning"},
                                   {"system", "postgres"},
                                   {"target", "orders"}}));
  EXPECT_THAT(alert->annotations.get("description"), HasSubstr("1.7 minutes"));
}

/// A replica's lag pages, and then the replica is unreachable for this long.
void lose_lagging_replica(Installation& site, Nanoseconds length) {
  site.measure = [](Samples& out) { out.add(kReplicaLag, 700, {{"member", "a"}}); };
  ASSERT_THAT(site.run(2min), testing::Contains("ReplicationLagLong"));
  site.measure = [](Samples&) {};
  site.unreachable_member = "a";
  ASSERT_THAT(site.run(length), testing::Contains("ReplicationLagLong"));
}

TEST(MeasuredProblems, APageThatEndsWithoutEvidenceSaysThatNoRecoveryWasSeen) {
  Installation site;
  lose_lagging_replica(site, 12min);
  EXPECT_EQ(site.annotation("ReplicationLagLong", "resolution"), "");
  EXPECT_THAT(site.run(4min), testing::Not(testing::Contains("ReplicationLagLong")));
  EXPECT_EQ(site.annotation("ReplicationLagLong", "resolution"), "no recovery seen");
}

TEST(MeasuredProblems, ARecoveryAtTheLastMinuteIsNotAnEndWithoutEvidence) {
  Installation site;
  lose_lagging_replica(site, 14min);
  site.unreachable_member.clear();
  site.measure = [](Samples& out) { out.add(kReplicaLag, 0, {{"member", "a"}}); };
  EXPECT_THAT(site.run(2min), IsEmpty());
  EXPECT_EQ(site.annotation("ReplicationLagLong", "resolution"), "");
}

TEST(MeasuredProblems, EveryConsumerGroupPagesBeyondTheCap) {
  health::Verdict verdict;
  Samples samples("kafka", "events");
  for (int topic = 0; topic < 600; ++topic)
    samples.add(kGroupLag, 90, {{"consumer_group", "big"}, {"topic", std::to_string(topic)}});
  samples.add(kGroupLag, 90, {{"consumer_group", "payments"}, {"topic", "t"}});
  Round round;
  round.target = {.system = "kafka", .name = "events"};
  round.success = true;
  const auto tuning = std::make_shared<Tuning>();
  tuning->thresholds[Threshold::consumer_lag_critical] = 60;
  round.tuning = tuning;
  round.samples = samples.take();
  verdict.on_round(round);

  const auto problems = verdict.problems();
  EXPECT_EQ(problems.size(), health::kMaxProblemsOfCode + 1);
  EXPECT_EQ(std::ranges::count(problems, "payments on t", &health::Problem::subject), 1);
}

TEST(MeasuredProblems, APlainRuleDefersItsFirstStepDuringASplitBrain) {
  static constexpr auto kSplit = gauge(metric::kSplitBrain);
  Installation site(rules::read_rule_file(R"(groups:
- name: own
  rules:
  - {alert: QuorumwatchOwn, expr: quorumwatch_replication_lag_seconds > 0, annotations: {first_step: Restart it.}}
)",
                                          "own.yml")
                        .groups);
  double split = 0;
  site.measure = [&split](Samples& out) {
    out.add(kReplicaLag, 1, {{"member", "a"}});
    out.add(kSplit, split, {{"kind", "unfenced"}});
  };
  site.run(1min);
  EXPECT_EQ(site.annotation("Own", "first_step"), "Restart it.");
  split = 1;
  site.run(30s);
  EXPECT_THAT(site.annotation("Own", "first_step"), HasSubstr("postgres orders has a split brain"));
  split = 0;
  site.run(3min);
  EXPECT_EQ(site.annotation("Own", "first_step"), "Restart it.");
}

}  // namespace
}  // namespace qw::measured_problems
