#include "daemon/core/model/unmeasured_signals.hpp"

#include <gmock/gmock.h>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;

constexpr MetricFamily kMeasuredFamilies[] = {{metric::kReplicationLagSeconds, MetricType::gauge, "", ""},
                                              {metric::kConsumerLagMessages, MetricType::gauge, "", ""},
                                              {metric::kMemberRttSeconds, MetricType::gauge, "", ""}};

Round round_of_two(const std::string& system) {
  Round round;
  round.target = {.system = system, .name = "t"};
  round.success = true;
  round.facts->responded = {{"a:1"}, {"b:1"}};
  return round;
}

RoundPtr round_with_clock_of(const std::string& member) {
  auto round = round_of_two("clocks");
  round.facts->clocks.emplace_back().member = member;
  return std::make_shared<const Round>(std::move(round));
}

auto is_signal(std::string_view id) {
  return Field(&UnmeasuredSignal::id, id);
}

TEST(UnmeasuredSignals, ListsAllSixWithTheAdviceOfTheSystem) {
  const auto signals = unmeasured_signals(round_of_two("redis"), {});
  ASSERT_THAT(signals, ElementsAre(is_signal("leader_elections"), is_signal("split_brain"),
                                   is_signal("replication_lag"), is_signal("consumer_lag"),
                                   is_signal("member_rtt"), is_signal("clock_skew")));
  EXPECT_THAT(signals[3].advice, HasSubstr("`streams` or `lists`"));
  EXPECT_THAT(signals[4].advice, HasSubstr("`nodes` target"));
  EXPECT_THAT(signals[5].advice, HasSubstr("The clock is not measured on a, b."));
}

TEST(UnmeasuredSignals, AnotherTargetCanMeasureTheClocks) {
  auto round = round_of_two("kafka");
  round.facts->claims.emplace_back();
  Samples samples("kafka", "t");
  for (const auto& family : kMeasuredFamilies) samples.add(family, 0);
  round.samples = samples.take();

  std::vector others{round_with_clock_of("ntp://a")};
  const auto signals = unmeasured_signals(round, hosts_with_clocks(others));
  ASSERT_THAT(signals, ElementsAre(is_signal("clock_skew")));
  EXPECT_THAT(signals[0].advice, HasSubstr("The clock is not measured on b."));
  others.push_back(round_with_clock_of("b"));
  EXPECT_TRUE(unmeasured_signals(round, hosts_with_clocks(others)).empty());
}

TEST(UnmeasuredSignals, AManagedServiceGetsNoAdviceAboutItsHosts) {
  auto round = round_of_two("postgres");
  round.facts->traits.managed_service = true;
  for (const auto& signal : unmeasured_signals(round, {})) EXPECT_FALSE(signal.advice.contains("`nodes`"));
}

TEST(UnmeasuredSignals, IsEmptyForAFailedRoundAndForTargetsThatAreNoClusters) {
  for (const auto* system : {"nodes", "host", "clocks", "dns", "certificates", "multipath"})
    EXPECT_TRUE(unmeasured_signals(round_of_two(system), {}).empty()) << system;
  auto round = round_of_two("etcd");
  round.success = false;
  EXPECT_TRUE(unmeasured_signals(round, {}).empty());
}

}  // namespace
}  // namespace qw
