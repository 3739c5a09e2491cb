#include "daemon/core/model/requirements.hpp"

#include <gmock/gmock.h>

#include <random>

namespace qw {
namespace {

using testing::HasSubstr;

/// Each letter is the host of one voter. The voters are named 0, 1, 2 and so on.
Risks voters_on(std::string_view hosts) {
  Risks out;
  Requirement quorum{.needed = static_cast<unsigned>(hosts.size() / 2 + 1),
                     .consequence = "quorum would be lost",
                     .remedy = "move a voter"};
  for (const char host : hosts) {
    const auto member = std::to_string(out.hosts.size());
    out.hosts[member] = std::string(1, host);
    quorum.members.push_back({member, Readiness::ready});
  }
  out.requirements = {quorum};
  return out;
}

StopAnswer answer_for(const Risks& cluster, const HostSet& hosts) {
  return predict_stop(cluster, hosts).value_or(StopOutcome()).answer;
}

TEST(PredictStop, TwoVotersOnOneHostAreAPermanentWeakness) {
  const auto cluster = voters_on("aab");
  const auto outcome = predict_stop(cluster, {"a"}).value();
  EXPECT_EQ(outcome.reason, "quorum would be lost (2 needed, 1 would remain); move a voter");
  EXPECT_EQ(outcome.weakness, "quorum would be lost; move a voter");
  EXPECT_TRUE(outcome.permanent);
  EXPECT_EQ(predict_stop(cluster, {"b"}).value().reason, "no known obstacle");
  EXPECT_FALSE(predict_stop(cluster, {"c"}));
}

TEST(PredictStop, AcceptCoversOnlyPermanentRisksOfTheNamedScope) {
  const auto accepting = [](const Risks& risks, const std::string& scope) {
    return predict_stop(risks, {"a"}, {}, std::span(&scope, 1)).value().answer;
  };
  auto cluster = voters_on("ab");
  cluster.requirements[0].scope = "jobs";
  EXPECT_EQ(accepting(cluster, "jobs"), StopAnswer::yes);
  EXPECT_EQ(accepting(cluster, "mail"), StopAnswer::no);
  cluster.requirements[0].more_scopes = 1;
  EXPECT_EQ(accepting(cluster, "jobs"), StopAnswer::no);
  EXPECT_EQ(accepting(cluster, ""), StopAnswer::yes);
  cluster.settled = false;
  EXPECT_EQ(accepting(cluster, ""), StopAnswer::no);

  cluster = voters_on("abc");
  cluster.requirements[0].members[1].readiness = Readiness::behind;
  EXPECT_EQ(accepting(cluster, ""), StopAnswer::no);
}

TEST(PredictStop, FollowsStoresThroughAManager) {
  auto manager = voters_on("abc"), database = voters_on("abc");
  manager.requirements[0].trigger = "0";
  manager.requirements[0].takeover = Takeover::asynchronous;
  manager.requirements.push_back({.consequence = "demotion", .store_system = "etcd", .store_target = "dcs"});
  database.requirements = {{.store_system = "application", .store_target = "patroni"}};
  RisksByTarget all{{{"application", "patroni"}, std::make_shared<Risks>(manager)}};
  const auto stop = [&](const std::string& host) {
    const auto stores = stores_of(database.requirements, [&](const TargetId& id) { return all[id]; });
    return predict_stop(database, {host}, stores).value();
  };
  EXPECT_EQ(stop("a").answer, StopAnswer::unknown);

  const auto store = std::make_shared<Risks>(voters_on("xxy"));
  all[{"etcd", "dcs"}] = store;
  EXPECT_EQ(stop("x").answer, StopAnswer::no);
  EXPECT_EQ(stop("y").answer, StopAnswer::yes);
  EXPECT_TRUE(stop("a").may_lose_data);
  EXPECT_THAT(stop("a").reason, HasSubstr("would fail over"));

  for (auto& member : store->requirements[0].members) member.readiness = Readiness::behind;
  EXPECT_EQ(stop("a").answer, StopAnswer::unknown);
}

/// Draws a true state, hides parts of it from the prediction, and compares the answer with the truth.
TEST(PredictStop, NeverAllowsAHarmfulStopAndIsExactWithFullKnowledge) {
  std::mt19937 random(1);
  unsigned harmful = 0;
  for (int run = 0; run < 5'000; ++run) {
    std::string placement(1 + random() % 7, 'a');
    for (auto& host : placement) host = "abcd"[random() % 4];
    const auto hosts = run % 3 == 0 ? HostSet{"a", "b"} : HostSet{"a"};
    auto truth = voters_on(placement);
    auto& quorum = truth.requirements[0];
    unsigned before = 0, after = 0;
    for (auto& [member, readiness, weight] : quorum.members) {
      weight = 1 + static_cast<unsigned>(random() % 2);
      if (random() % 4 == 0) readiness = Readiness::down;
      if (readiness == Readiness::down) continue;
      before += weight;
      if (!hosts.contains(truth.hosts[member])) after += weight;
    }
    if (run % 2 == 0) quorum.trigger = "0";
    const bool applies = quorum.trigger.empty() ? after < before : hosts.contains(truth.hosts["0"]);
    const bool is_harmful = applies && after < quorum.needed;
    ASSERT_EQ(answer_for(truth, hosts), is_harmful ? StopAnswer::no : StopAnswer::yes) << run;
    if (!is_harmful) continue;

    ++harmful;
    ASSERT_EQ(answer_for(truth, {"a", "b", "c"}), StopAnswer::no) << run;
    auto seen = truth;
    for (auto& member : seen.requirements[0].members) {
      if (random() % 3 == 0) member.readiness = random() % 2 == 0 ? Readiness::unknown : Readiness::behind;
      if (random() % 3 == 0) seen.hosts[member.member].clear();
    }
    ASSERT_NE(answer_for(seen, hosts), StopAnswer::yes) << run;
  }
  EXPECT_GT(harmful, 500U);
}

TEST(MergeRequirements, ManyQueuesBecomeOneRequirementForEachState) {
  std::vector queues(20'000, voters_on("abc").requirements[0]);
  for (std::size_t i = 0; i < queues.size(); ++i) queues[i].scope = std::to_string(i);
  queues[7].members[0].readiness = Readiness::behind;
  queues[8].members[0].readiness = queues[9].members[0].readiness = Readiness::derived;
  merge_requirements(queues);
  ASSERT_EQ(queues.size(), 4U);
  EXPECT_EQ(queues[0].more_scopes, 19'996U);
  EXPECT_EQ(queues[1].scope, "7");
}

TEST(PredictStop, ANamedWaiverForMissingEvidenceCoversNoOtherRisk) {
  auto cluster = voters_on("abc");
  auto& quorum = cluster.requirements[0];
  quorum.risk = "quorum";
  quorum.members[1].readiness = Readiness::unknown;
  const std::vector waivers{predict_stop(cluster, {"a"}).value().waiver};
  EXPECT_EQ(waivers[0], ":quorum-unverified");
  const auto stop = [&](const HostSet& hosts) { return predict_stop(cluster, hosts, {}, waivers).value(); };
  EXPECT_EQ(stop({"a"}).answer, StopAnswer::yes);
  EXPECT_EQ(stop({"a", "c"}).waiver, ":quorum");

  quorum = {.risk = "quorum", .if_unmet = IfUnmet::unknown, .remedy = "grant a permission"};
  EXPECT_EQ(stop({"a"}).answer, StopAnswer::yes);
  cluster.settled = false;
  EXPECT_EQ(stop({"a"}).answer, StopAnswer::unknown);
  EXPECT_EQ(stop({"a"}).waiver, "");
}

TEST(PredictStop, TheWaiverAndThePauseOfAManagerApplyToItsDatabase) {
  auto manager = voters_on("abc"), database = voters_on("abc");
  manager.failover_time = std::chrono::seconds(30);
  manager.requirements[0].takeover = Takeover::asynchronous;
  manager.requirements.push_back({.risk = "store", .if_unmet = IfUnmet::unknown, .remedy = "set lock"});
  const TargetId id{"application", "patroni"};
  database.requirements = {{.store_system = id.system, .store_target = id.name}};
  const RisksByTarget stores{{id, std::make_shared<Risks>(manager)}};
  EXPECT_EQ(predict_stop(database, {"a"}, stores, {}, {{id, {""}}}).value().answer, StopAnswer::unknown);
  const auto outcome = predict_stop(database, {"a"}, stores, {}, {{id, {":store-unverified"}}}).value();
  EXPECT_TRUE(outcome.accepted);
  EXPECT_THAT(outcome.reason, HasSubstr("for about 30s"));
}

}  // namespace
}  // namespace qw
