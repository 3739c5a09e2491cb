#include <gtest/gtest.h>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// The leader writes a byte each second. The replica has stood at 0 for 300 s when the daemon restarts.
class LagAfterRestart : public testing::Test {
 protected:
  void SetUp() override {
    while (second < 300) exported(0, static_cast<double>(second) + 5, /*is_lower_bound=*/false);
    const auto saved = rules::encode_state(engine.save(0));
    engine = rules::RuleEngine();
    engine.restore(rules::decode_state(saved).value(), 0);
  }

  double exported(std::uint64_t position, double measured, bool is_lower_bound = true) {
    static constexpr MetricFamily kLag{metric::kReplicationLagSeconds, MetricType::gauge, "", "member"};
    static constexpr MetricFamily kIsBound{metric::kReplicationLagIsLowerBound, MetricType::gauge, "",
                                           "member"};
    second += 5;
    const auto round = std::make_shared<Round>();
    round->target = {.system = "toy", .name = "t"};
    round->success = true;
    round->finished = SteadyTime(std::chrono::seconds(second));
    const auto add = [&](const char* member, Role role, std::uint64_t reached) {
      auto& fact = round->facts->positions.emplace_back();
      fact.member = member;
      fact.role = role;
      fact.lineage = lineage;
      fact.position = reached;
    };
    add("b", Role::replica, position);
    if (has_leader) add("a", Role::leader, second);
    Samples samples("toy", "t");
    const Samples::Label replica[] = {{"member", "b"}};
    samples.add(kLag, measured, replica);
    samples.add(kIsBound, is_lower_bound ? 1 : 0, replica);
    round->samples = samples.take();
    const auto continued = engine.verdict().continue_lag(round);
    engine.verdict().on_round(*continued);
    return continued->samples.front().value;
  }

  rules::RuleEngine engine;
  std::uint64_t second = 0;
  std::string lineage = "first";
  bool has_leader = true;
};

TEST_F(LagAfterRestart, KeepsGrowingWhileALeaderIsReachable) {
  EXPECT_EQ(exported(0, 0), 300);
  EXPECT_EQ(exported(0, 5), 305);
  has_leader = false;
  EXPECT_EQ(exported(0, 5), 305);
}

TEST_F(LagAfterRestart, StaysALowerBoundWhileTheReplicaAdvances) {
  for (std::uint64_t position = 7; position < 250; position += 13) {
    const double lag = exported(position, 0);
    EXPECT_LE(lag, second - position);
    EXPECT_GE(lag, second - position - 45);
  }
}

TEST_F(LagAfterRestart, YieldsToAnExactMeasurement) {
  EXPECT_EQ(exported(0, 0, /*is_lower_bound=*/false), 0);
  EXPECT_TRUE(engine.verdict().lag_bounds().empty());
}

TEST_F(LagAfterRestart, DoesNotApplyToAnotherLog) {
  lineage = "second";
  EXPECT_EQ(exported(0, 1), 1);
}

}  // namespace
}  // namespace qw::health
