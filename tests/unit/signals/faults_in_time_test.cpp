#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "probes/signals/service/divergence.hpp"
#include "probes/signals/service/resets.hpp"
#include "probes/signals/service/restarts.hpp"

namespace qw::signals {
namespace {

struct ProcessAt {
  int second;
  std::string run;
  std::optional<int> uptime;
};

double restarts_after(const std::vector<ProcessAt>& observations) {
  Restarts restarts;
  SteadyTime now;
  for (const auto& [second, run, uptime] : observations) {
    now = SteadyTime(std::chrono::seconds(second));
    Facts facts;
    facts.processes.push_back({.member = "a", .asked = {now, now}, .run = run});
    if (uptime) facts.processes.back().uptime = std::chrono::seconds(*uptime);
    restarts.observe(facts);
  }
  Samples out("system", "target");
  restarts.report(now, out);
  return out.take().at(0).value;
}

TEST(MemberRestarts, CountsANewRun) {
  EXPECT_EQ(restarts_after({{0, "x", {}}, {5, "x", {}}, {10, "y", {}}, {15, "z", {}}}), 2);
}

TEST(MemberRestarts, CountsAnUptimeThatGrewTooLittle) {
  EXPECT_EQ(restarts_after({{0, "", 0}, {5, "", 4}, {10, "", 10}}), 0);
  EXPECT_EQ(restarts_after({{0, "", 900}, {5, "", 2}}), 1);
  EXPECT_EQ(restarts_after({{0, "", 10}, {60, "", 30}}), 1);
}

TEST(MemberRestarts, SeveralServersBehindOneAddressAreNoCrashLoop) {
  EXPECT_EQ(restarts_after({{0, "x", 900}, {5, "y", 500}, {10, "x", 910}, {15, "y", 510}}), 0);
  EXPECT_EQ(restarts_after({{0, "x", {}}, {5, "y", {}}, {10, "x", {}}, {15, "y", {}}}), 1);
}

TEST(MemberRestarts, AMemberThatLeavesHasNoSeriesButKeepsItsCount) {
  Restarts restarts;
  const auto samples_after = [&restarts](const std::string& run) {
    Facts facts;
    if (!run.empty()) facts.processes.push_back({.member = "a", .run = run});
    restarts.observe(facts);
    Samples out("system", "target");
    restarts.report({}, out);
    return out.take();
  };
  samples_after("x");
  EXPECT_TRUE(samples_after("").empty());
  EXPECT_EQ(samples_after("y").at(0).value, 1);
}

TEST(ClusterResets, ALostTailIsNoReset) {
  EXPECT_TRUE(continues({.member = "a", .identity = "x", .position = 900}, "x", 1000));
  EXPECT_TRUE(continues({.member = "a"}, "x", 1000));
  EXPECT_TRUE(continues({.member = "a", .position = 4}, "", 10));
  EXPECT_FALSE(continues({.member = "a", .identity = "x", .position = 499}, "x", 1000));
  EXPECT_FALSE(continues({.member = "a", .identity = "y", .position = 2000}, "x", 1000));
}

TEST(ClusterResets, AResetIsReportedForHalfAnHour) {
  Resets resets;
  Facts facts;
  facts.replaced_histories = {{.ago = std::chrono::minutes(29), .identity = "x"},
                              {.ago = std::chrono::minutes(1), .scope = "shard", .position = 1000},
                              {.ago = std::chrono::minutes(30), .scope = "old"}};
  resets.observe(facts);
  using Pairs = decltype(Reading::labels);
  ASSERT_EQ(resets.readings().size(), 2U);
  EXPECT_EQ(resets.readings()[0].labels, (Pairs{{"reason", "identity"}}));
  EXPECT_EQ(resets.readings()[1].labels, (Pairs{{"reason", "log"}, {"scope", "shard"}}));
}

/// The names of the diverged members, after the same states in each of `rounds`.
std::string diverged_after(Divergence& divergence, int rounds, const std::vector<AppliedState>& states) {
  Facts facts;
  facts.applied_states = states;
  for (int round = 0; round < rounds; ++round) divergence.observe(facts);
  std::string names;
  for (const auto& reading : divergence.readings()) {
    if (reading.value == 1) names += reading.labels.at(0).second;
  }
  return names;
}

TEST(DataDivergence, NamesTheOddMemberUntilItIsRepaired) {
  Divergence divergence;
  const std::vector<AppliedState> skipped{{"a", "", 60, 54}, {"b", "", 60, 4}, {"c", "", 60, 54}};
  EXPECT_EQ(diverged_after(divergence, 2, skipped), "");
  EXPECT_EQ(diverged_after(divergence, 10, skipped), "b");
  EXPECT_EQ(diverged_after(divergence, 4, {{"a", "", 60, 54}, {"b", "", 60, 54}, {"c", "", 60, 54}}), "");
  EXPECT_EQ(diverged_after(divergence, 5, {{"a", "", 60, 54}, {"b", "", 60, 54}, {"c", "", 60, 70}}), "c");
}

TEST(DataDivergence, NeedsNoEqualPositions) {
  Divergence divergence;
  EXPECT_EQ(diverged_after(divergence, 3, {{"a", "", 998, 500}, {"b", "", 1000, 450}, {"c", "", 999, 501}}),
            "b");
}

TEST(DataDivergence, LagAndOtherClustersAreNoDivergence) {
  Divergence divergence;
  EXPECT_EQ(diverged_after(divergence, 9, {{"a", "", 60, 54}, {"b", "", 10, 4}, {"c", "other", 60, 1}}), "");
}

}  // namespace
}  // namespace qw::signals
