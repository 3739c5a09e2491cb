#include <gmock/gmock.h>

#include "tests/support/cpp/stop_answers.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kApplication;

namespace {

/// The answer if the primary stops and the store survives. `replica` and `primary` are further JSON fields.
std::string stop_patroni_primary(const std::string& config, const std::string& replica,
                                 const std::string& primary = "", int replayed = 100) {
  const auto status = [](const std::string& fields) {
    return http("{" + fields + R"(,"state":"running","patroni":{"scope":"orders","name":"n"}})");
  };
  const Words first{{"GET / HTTP/1.1", status(R"("role":"primary","xlog":{"location":100})" + primary)},
                    {"GET /config HTTP/1.1", http(config)}};
  const Words second{
      {"GET / HTTP/1.1",
       status(R"("role":"replica","replication_state":"streaming","xlog":{"replayed_location":)" +
              std::to_string(replayed) + "}" + replica)}};
  TextCluster cluster(kApplication, {first, second},
                      "leader: {pointer: /role, values: [primary]}, lock: {target: etcd/e, scope: l}");
  cluster.list_risks();
  auto facts = *cluster.round().facts;
  std::erase_if(facts.requirements, [](const auto& requirement) { return requirement.store_target == "e"; });
  return answer_for_stop(facts, {cluster.name(0)});
}

TEST(PatroniRequirements, OnlyAnEligibleReplicaThatHasCaughtUpIsACandidate) {
  EXPECT_THAT(stop_patroni_primary("{}", ""), ::testing::MatchesRegex("yes: .*would be lost.*"));
  for (const auto* obstacle : {R"(,"tags":{"nofailover":true})", R"(,"tags":{"failover_priority":0})",
                               R"(,"watchdog_failed":true)", R"(,"cluster_unlocked":true)"})
    EXPECT_THAT(stop_patroni_primary("{}", obstacle),
                ::testing::StartsWith("no: Patroni would have no replica"))
        << obstacle;
  EXPECT_THAT(stop_patroni_primary("{}", "", "", 99), ::testing::StartsWith("no"));
  EXPECT_THAT(stop_patroni_primary("{}", "", R"(,"pause":true)"),
              ::testing::StartsWith("no: Patroni is paused"));
  EXPECT_THAT(stop_patroni_primary("not JSON", ""), ::testing::StartsWith("unknown"));
}

TEST(PatroniRequirements, SynchronousModeNeedsASynchronousCandidateAndStrictModeASecondStandby) {
  const std::string chosen = R"(,"sync_standby":true)";
  EXPECT_THAT(stop_patroni_primary(R"({"synchronous_mode":true})", ""), ::testing::StartsWith("no"));
  EXPECT_THAT(stop_patroni_primary(R"({"synchronous_mode":"on"})", chosen),
              ::testing::MatchesRegex("yes: .*take over; .* about 30s"));
  EXPECT_THAT(stop_patroni_primary(R"({"synchronous_mode":true,"synchronous_mode_strict":true})", chosen),
              ::testing::StartsWith("no: commits would hang"));
}

TEST(PatroniMode, IsExplicitAndFallsBackToThePointerOfOlderConfigurations) {
  const auto is_patroni = [](const std::string& keys) {
    const auto status =
        http(R"({"role":"primary","state":"running","xlog":{"location":1},"patroni":{"scope":"a"}})");
    const TextCluster cluster(kApplication, {Words{{"GET / HTTP/1.1", status}}}, keys);
    return cluster.round().facts->traits.managed_primary != 0;
  };
  const std::string by_role = "leader: {pointer: /role, values: [primary]}";
  const std::string by_state = "leader: {pointer: /state, values: [running]}";
  EXPECT_TRUE(is_patroni(by_state + ", mode: patroni"));
  EXPECT_FALSE(is_patroni(by_role + ", mode: generic"));
  EXPECT_TRUE(is_patroni(by_role));
  EXPECT_FALSE(is_patroni(by_state));
  EXPECT_FALSE(is_patroni(by_role + ", mode: patroni, scope: /patroni/scope")) << "Citus";
}

}  // namespace
}  // namespace qw::probes
