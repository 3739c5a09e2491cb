// Whether a consumer's alert resolves when its series disappear while the target answers.
#include <gtest/gtest.h>

#include "daemon/alerting/rules/rule_group.hpp"
#include "daemon/alerting/rules/seen_target.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::rules {
namespace {

constexpr MetricFamily kBacklogSize{
    .name = metric::kConsumerLagMessages, .type = MetricType::gauge, .help = "x", .labels = ""};

/// The state of an alert about `orders` after a round that measured only the queue `measured`, if any.
AlertState after_round(const std::vector<Warning>& warnings, std::string_view measured,
                       const std::string& expression = "quorumwatch_consumer_lag_seconds > 1",
                       const std::string& down = "") {
  const TargetId id{.system = "rabbitmq", .name = "broker"};
  Round round;
  round.number = 2;
  round.success = true;
  round.facts->warnings = warnings;
  Samples samples(id.system, id.name);
  if (!measured.empty()) {
    samples.add(kBacklogSize, 0, {{.name = "topic", .value = measured}});
    round.facts->backlogs.emplace_back();
  }
  if (!down.empty()) round.facts->backlogs.push_back({.topic = down, .state = QueueState::down});
  round.samples = samples.take();
  SeenTarget seen;
  seen.observe(round, 0);
  const DataHealth health{.targets = {seen.health(id)}, .since = 0};

  const auto file =
      read_rule_file("groups: [{name: g, rules: [{alert: A, expr: '" + expression + "'}]}]", "r.yml");
  AlertStates states(file.groups.at(0).rules.at(0));
  AlertStates::Candidate firing;
  firing.labels = {{"alertname", "A"}, {"topic", "orders"}};
  firing.system = id.system;
  firing.target = id.name;
  EXPECT_TRUE(states.update({firing}, 1000, 0, &health));
  EXPECT_TRUE(states.update({}, 2000, 0, &health));
  return states.state();
}

TEST(HiddenConsumers, AnAlertStaysWhileItsQueueCannotBeListed) {
  const auto timeout = gap(GapPart::queues, GapReason::timeout, "x");
  EXPECT_EQ(after_round({timeout}, ""), AlertState::firing);
  EXPECT_EQ(after_round({timeout}, "other"), AlertState::firing);
  EXPECT_EQ(after_round({gap(GapPart::consumer_groups, GapReason::permission, "x")}, ""), AlertState::firing);
}

TEST(HiddenConsumers, AnAlertResolvesIfItsQueueHasRecoveredOrIsDeleted) {
  const auto timeout = gap(GapPart::queues, GapReason::timeout, "x");
  EXPECT_EQ(after_round({timeout}, "orders"), AlertState::inactive);
  EXPECT_EQ(after_round({}, ""), AlertState::inactive);
  EXPECT_EQ(after_round({gap(GapPart::queues, GapReason::missing, "x")}, ""), AlertState::inactive);
  EXPECT_EQ(after_round({gap(GapPart::queues, GapReason::permission, "x")}, "other"), AlertState::inactive);
  EXPECT_EQ(after_round({timeout}, "", "quorumwatch_events_missing_total > 1"), AlertState::firing)
      << "the labels name the subject, whichever metric the rule reads";
}

TEST(HiddenConsumers, AQueueThatIsDownKeepsOnlyItsOwnAlerts) {
  const std::string lag = "quorumwatch_consumer_lag_seconds > 1";
  EXPECT_EQ(after_round({}, "other", lag, "orders"), AlertState::firing);
  EXPECT_EQ(after_round({}, "", lag, "crashed"), AlertState::inactive);
}

}  // namespace
}  // namespace qw::rules
