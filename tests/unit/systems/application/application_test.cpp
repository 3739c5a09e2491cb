#include <gmock/gmock.h>

#include "daemon/core/base/text.hpp"
#include "probes/systems/application/application_lock.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kApplication;

namespace {

using ::testing::HasSubstr;

const std::string kByName = "leader: {pointer: /leads}, instance: /name, settling: 0s";

Words page(const std::string& body) {
  return {{"GET / HTTP/1.1", http(body)}};
}
Words job(std::size_t number, bool leads) {
  return page(fmt::format(R"({{"name":"job-{}","leads":{}}})", number, leads));
}
void poll_with_holder(TextCluster& jobs, const std::string& holder) {
  Facts facts;
  facts.grants.push_back(
      {.scope = "l", .member = "keeper", .asked = {jobs.now(), jobs.now()}, .holder = holder});
  jobs.set_other(std::move(facts));
  jobs.run_round();
}

TEST(Application, TwoThatLeadAreProvenAndTheHolderIsNamed) {
  TextCluster jobs(kApplication, {job(1, true), job(10, true)},
                   kByName + ", lock: {target: consul/c, scope: l}");
  EXPECT_EQ(jobs.value("quorumwatch_leaders"), 2);
  poll_with_holder(jobs, "job-10_0fdf508a");
  EXPECT_EQ(jobs.value("quorumwatch_split_brain", "kind", "unfenced"), 1);
  EXPECT_EQ(jobs.value("quorumwatch_leader_without_lock", "member", jobs.name(0)), 1);
  EXPECT_EQ(jobs.value("quorumwatch_leader_without_lock", "member", jobs.name(1)), 0);
  EXPECT_EQ(jobs.value("quorumwatch_leader_lock_holder", "holder", jobs.name(1)), 1);
}

TEST(Application, AnUnreadLockOrAnUnknownHolderBlamesNoInstance) {
  TextCluster jobs(kApplication, {job(1, true)}, kByName + ", lock: {target: consul/c, scope: l}");
  jobs.run_round();
  EXPECT_THAT(jobs.warnings(), HasSubstr("this daemon must also probe consul/c"));
  poll_with_holder(jobs, "0fdf508a");
  EXPECT_THAT(jobs.warnings(), HasSubstr("matches no member"));
  EXPECT_FALSE(jobs.value("quorumwatch_leader_without_lock"));
}

TEST(Application, AKeyThatWasNeverHeldAccusesNoInstance) {
  TextCluster jobs(kApplication, {job(1, true), job(2, true)},
                   kByName + ", lock: {target: etcd/c, scope: l}");
  for (const bool seen_held : {false, true}) {
    Facts facts;
    facts.grants.push_back(
        {.scope = "l", .member = "keeper", .asked = {jobs.now(), jobs.now()}, .seen_held = seen_held});
    jobs.set_other(std::move(facts));
    jobs.run_round();
    EXPECT_EQ(jobs.value("quorumwatch_leader_without_lock"), seen_held ? std::optional(2.0) : std::nullopt);
  }
}

TEST(Application, RecognisesTheHolderByTheValueOfItsKey) {
  TextCluster jobs(kApplication, {job(1, true), job(2, false)},
                   kByName + ", lock: {target: consul/c, scope: l}");
  Facts facts;
  facts.grants.push_back({.scope = "l",
                          .member = "keeper",
                          .asked = {jobs.now(), jobs.now()},
                          .holder = "orders-job-1@consul0",
                          .value = Secret("job-1")});
  jobs.set_other(std::move(facts));
  jobs.run_round();
  EXPECT_EQ(jobs.value("quorumwatch_leader_lock_holder", "holder", jobs.name(0)), 1);
  EXPECT_EQ(jobs.warnings(), "");
}

TEST(Application, TheAbsenceKeepsCountingWhileAllRolesAreUnknown) {
  TextCluster jobs(kApplication, {job(1, true), job(2, false)}, "leader: {pointer: /leads}");
  jobs.member(0) = jobs.member(1) = page("{}");
  jobs.run_round();
  EXPECT_GT(jobs.value("quorumwatch_leader_absent_seconds"), 0);
  EXPECT_FALSE(jobs.value("quorumwatch_leaders"));
}

TEST(Application, AnInstanceThatFailsAConditionIsNotServing) {
  TextCluster jobs(kApplication,
                   {page(R"({"leads":true,"up":true})"), page(R"({"leads":false,"up":true,"follows":true})"),
                    page(R"({"leads":false,"up":true})"), page(R"({"leads":true,"up":false})")},
                   "leader: {pointer: /leads}, only_if: {pointer: /up}, follower: {pointer: /follows}");
  const auto serving = [&jobs](std::size_t i) {
    return jobs.value("quorumwatch_member_serving", "member", jobs.name(i));
  };
  for (std::size_t i = 0; i < 4; ++i) EXPECT_EQ(serving(i), i < 2 ? 1 : 0) << i;
  jobs.member(0) = page(R"({"leads":false,"up":true})");
  jobs.run_round();
  EXPECT_EQ(serving(2), 1) << "there is no leader to follow";
}

TEST(Application, AnUnreachableInstanceLeadsWhileItHasTheLockAndItsFollowers) {
  TextCluster jobs(kApplication, {job(1, true), page(R"({"name":"job-2","leads":false,"follows":true})")},
                   kByName + ", follower: {pointer: /follows}, lock: {target: consul/c, scope: l}");
  const auto absence_with_holder = [&jobs](const std::string& holder) {
    poll_with_holder(jobs, holder);
    return jobs.value("quorumwatch_leader_absent_seconds");
  };
  jobs.member(0) = {};
  EXPECT_EQ(absence_with_holder("job-1"), 0);
  EXPECT_GT(absence_with_holder(""), 0);
  jobs.member(1) = job(2, false);
  EXPECT_GT(absence_with_holder("job-1"), 0);
}

TEST(Application, AnOldVersionMayOmitTheFollowerValue) {
  const TextCluster jobs(
      kApplication,
      {page(R"({"leads":true,"v":1})"), page(R"({"leads":false,"v":1})"),
       page(R"({"leads":false,"v":1,"follows":false})"), page(R"({"leads":false,"v":2})")},
      "leader: {pointer: /leads}, follower: {pointer: /follows}, old_version: {pointer: /v, values: ['1']}");
  for (std::size_t i = 0; i < 4; ++i)
    EXPECT_EQ(jobs.value("quorumwatch_member_serving", "member", jobs.name(i)), i < 2 ? 1 : 0) << i;
}

TEST(Application, AMissingNameIsAGapUnlessTheVersionIsOld) {
  TextCluster jobs(kApplication, {page(R"({"leads":true})")},
                   "leader: {pointer: /leads}, instance: /name, old_version: {pointer: /old}, "
                   "lock: {target: consul/c, scope: l}");
  poll_with_holder(jobs, "job-1");
  EXPECT_THAT(jobs.warnings(), HasSubstr("the response has no value for 'instance'"));
  EXPECT_EQ(jobs.value("quorumwatch_target_incomplete", "part", "locks"), 1);
  jobs.member(0) = page(R"({"leads":true,"old":true})");
  poll_with_holder(jobs, "job-1");
  EXPECT_THAT(jobs.warnings(), HasSubstr("this version does not report its name"));
  EXPECT_EQ(jobs.value("quorumwatch_target_incomplete", "part", "locks").value_or(0), 0);
}

TEST(Application, KnowsAHolderByAWholeWord) {
  for (const auto* holder : {"job-1", "job-1_77", "lock@job-1", "job-1.example.com", R"({"id":"job-1"})"})
    EXPECT_TRUE(names_holder(holder, "job-1")) << holder;
  for (const auto* holder : {"", "job-10", "cron-job-1", "job-1-b"})
    EXPECT_FALSE(names_holder(holder, "job-1")) << holder;
}

TEST(Application, ARollingRestartOfTenIsNeitherASplitNorUnplanned) {
  std::vector<Words> all;
  for (std::size_t i = 0; i < 10; ++i) all.push_back(job(i, i == 0));
  TextCluster jobs(kApplication, all, kByName);
  for (std::size_t i = 0; i < 10; ++i) {
    jobs.member(i) = {};
    jobs.run_round();
    // The first instance is the leader again before any poll has seen it as a standby.
    jobs.member((i + 1) % 10) = job((i + 1) % 10, true);
    jobs.run_round();
    if (i > 0) jobs.member(i) = job(i, false);
  }
  EXPECT_EQ(jobs.value("quorumwatch_split_brain_overlaps_total"), 0);
  EXPECT_EQ(jobs.value("quorumwatch_leader_elections_total"), 10);
  EXPECT_EQ(jobs.value("quorumwatch_leader_elections_total", "cause", "unknown"), 10);
}

TEST(Application, AnAnswerThatIsLostIsNoElection) {
  TextCluster jobs(kApplication, {job(1, true), job(2, false)}, kByName);
  for (const auto& words : {Words(), job(1, true)}) {
    jobs.member(0) = words;
    jobs.run_round();
  }
  EXPECT_EQ(jobs.value("quorumwatch_leader_elections_total"), 0);
}

TEST(Application, ALoadBalancerIsNamedAndOneInstanceIsNeverTwoLeaders) {
  TextCluster jobs(kApplication, {job(1, true), job(1, true)}, kByName);
  EXPECT_EQ(jobs.value("quorumwatch_leaders"), 1);
  for (const auto& words : {job(2, false), job(1, true)}) {
    jobs.member(1) = words;
    jobs.run_round();
  }
  EXPECT_THAT(jobs.round().facts->unanswered.at(0).error.message(),
              HasSubstr("list each instance's own address"));
}

TEST(Application, AStarInALabelMakesScopes) {
  const TextCluster two(
      kApplication,
      {page("# up\nup_not 1\nup{name=\"a\\\"},\",x=\"y\"} 1.0 17\r\nup{name=\"b\"} 0\nterm 7\n"), {}},
      "leader: {metric: up, labels: {name: '*'}}, epoch: term, silent_standbys: true");
  EXPECT_EQ(two.value("quorumwatch_leader_epoch", "scope", "a\"},"), 7);
  EXPECT_EQ(two.value("quorumwatch_leaders", "scope", "b"), 0);
  EXPECT_TRUE(two.round().facts->unanswered.empty());
  EXPECT_THAT(TextCluster(kApplication, {page("up{a=\"1\"} 1\nup{a=\"2\"} 0\n")}, "leader: {metric: up}")
                  .round()
                  .reason,
              HasSubstr("several series"));
}

TEST(Application, GroupsThatNameThemselvesHaveALeaderEach) {
  const TextCluster two(kApplication,
                        {page(R"({"leads":true,"group":1})"), page(R"({"leads":true,"group":2})")},
                        "leader: {pointer: /leads}, scope: /group");
  EXPECT_EQ(two.value("quorumwatch_leaders", "scope", "2"), 1);
  EXPECT_EQ(two.value("quorumwatch_split_brain"), 0);
}

TEST(Application, AllActiveInstancesHaveNoLeader) {
  const TextCluster pair(kApplication, {page("Ready."), page("Ready.")}, "expect: all_active");
  EXPECT_EQ(pair.value("quorumwatch_application_active"), 2);
  EXPECT_FALSE(pair.value("quorumwatch_leaders"));
}

TEST(Application, APointerWithoutAValueGivesAnUnknownRoleAndAWarning) {
  const TextCluster single(kApplication, {job(1, true)}, "leader: {pointer: /leader}");
  EXPECT_FALSE(single.value("quorumwatch_leader_absent_seconds"));
  EXPECT_THAT(single.warnings(), HasSubstr("no response has a value for /leader"));
}

TEST(Application, RefusesKeysThatContradictEachOther) {
  EXPECT_THAT(problem_with(kApplication, ""), HasSubstr("unless 'expect' is all_active"));
  EXPECT_THAT(problem_with(kApplication, "leader: {pointer: a.b}"), HasSubstr("must start with '/'"));
  EXPECT_THAT(problem_with(kApplication, "leader: {pointer: /*/role}, expect: one_leader"),
              HasSubstr("must be one_per_scope"));
  EXPECT_THAT(problem_with(kApplication, "leader: {metric: up}, epoch: /term"),
              HasSubstr("expected a metric name"));
  EXPECT_THAT(problem_with(kApplication, kByName + ", lock: {target: c, scope: l}"),
              HasSubstr("system/name"));
}

TEST(Application, ATenureOutlastsAChangeOfMembersButNotTheLeadersDeparture) {
  TextCluster jobs(kApplication, {job(1, true), job(2, false), job(3, false)}, kByName);
  const auto token = [&jobs] { return jobs.round().facts->claims.at(0).tenure.token; };
  const auto first = token();
  jobs.set_members({0, 1});
  jobs.run_round();
  EXPECT_EQ(token(), first);
  jobs.member(1) = job(2, true);
  jobs.set_members({1});
  jobs.run_round();
  jobs.set_members({0});
  jobs.run_round();
  EXPECT_NE(token(), first);
}

TEST(Application, StandbysThatRefuseConnectionsSucceedOnlyIfTheyYieldClaims) {
  const auto succeeds = [](const std::string& leader) {
    return TextCluster(kApplication, {Words()}, "silent_standbys: true, leader: " + leader).round().success;
  };
  EXPECT_TRUE(succeeds("{metric: up}"));
  EXPECT_FALSE(succeeds("{metric: up, labels: {name: '*'}}"));
}

TEST(Application, AnErrorStatusKeepsItsCode) {
  const TextCluster single(kApplication, {Words{{"GET / HTTP/1.1", http("", "500 No")}}}, kByName);
  const auto& error = single.round().facts->unanswered.at(0).error;
  EXPECT_EQ(error.step(), ErrorStep::request);
  EXPECT_EQ(error.code(), "HTTP_500");
}

}  // namespace
}  // namespace qw::probes
