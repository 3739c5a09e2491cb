// Situations that last only moments on a real replica set. tests/integration/mongodb/mongodb_test.py has the
// others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <any>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "config/config.hpp"
#include "probes/probe.hpp"
#include "probes/systems/mongodb/mongodb_facts.hpp"
#include "probes/systems/mongodb/mongodb_horizons.hpp"
#include "probes/systems/mongodb/mongodb_requirements.hpp"
#include "probes/systems/mongodb/mongodb_rollbacks.hpp"
#include "probes/systems/mongodb/mongodb_service.hpp"
#include "probes/systems/mongodb/mongodb_shards.hpp"
#include "tests/unit/signals/story.hpp"
#include "tests/unit/systems/after_stop.hpp"

namespace qw::probes {

extern const ProbeKind kMongodb;

namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using wire::mongodb::Hello;
using wire::mongodb::OpTime;
using wire::mongodb::State;

/// A replica set of a, b and c, which the target lists as A, B and C.
class MongodbSet : public ::testing::Test {
 protected:
  static OpTime optime(std::uint64_t second, std::uint64_t term) { return {(second << 32U) + 1, term}; }

  /// All members agree on the primary and have its last write.
  void elect(const std::string& primary, std::uint64_t term, const std::string& reason) {
    reports_.clear();
    for (const std::string me : {"a", "b", "c"}) {
      MongoReport report{.member = std::string(1, static_cast<char>(me[0] - 'a' + 'A'))};
      report.hello = {.kind = Hello::Kind::member, .set = "rs0", .me = me, .primary = primary};
      report.hello.listed = {"a", "b", "c"};
      report.hello.secondary = me != primary;
      report.hello.applied = report.hello.committed = optime(1000 + term, term);
      if (me == primary) report.hello.elected_in = term;
      report.config = {.id = "id", .members = {{"a"}, {"b"}, {"c"}}};
      report.status = {.state = me == primary ? State::primary : State::secondary,
                       .term = term,
                       .applied = report.hello.applied,
                       .committed = report.hello.applied,
                       .sync_source = me == primary ? "" : primary,
                       .election_reason = me == primary ? reason : ""};
      for (const std::string name : {"a", "b", "c"})
        report.status->rows.push_back(
            {name, true, name == primary ? State::primary : State::secondary, term});
      reports_.push_back(std::move(report));
    }
  }
  void refuse_login(std::size_t member) {
    reports_[member].status.reset();
    reports_[member].config.reset();
  }

  /// One probe round, 5 s after the last.
  void round() {
    now_ += 5000;
    signals::Look poll(now_, now_ + 2);
    for (auto& report : reports_) report.hello_times = report.status_times = signals::asked(now_, now_ + 2);
    facts_ = poll.facts() = reader_.read(reports_);
    story_.round({poll});
  }
  std::optional<double> lag(const std::string& member) const {
    return story_.value("replication_lag_seconds{member=" + member + "}");
  }

  void SetUp() override { elect("a", 1, "electionTimeout"); }

  std::vector<MongoReport> reports_;
  MongoFacts reader_;
  Facts facts_;
  signals::Story story_{MongoFacts().read({}).traits};
  double now_ = 0;
};

TEST_F(MongodbSet, ReportsTheHeartbeatTimeOfHealthyMembersOnly) {
  auto& rows = reports_[0].status->rows;
  rows[1].ping = rows[2].ping = std::chrono::milliseconds(40);
  rows[2].healthy = false;
  round();
  EXPECT_EQ(facts_.member_round_trips.size(), 1U);
  EXPECT_EQ(story_.value("member_rtt_seconds{member=A,peer=B,source=heartbeat}"), 0.04);
}

TEST_F(MongodbSet, AMemberThatIsTooStaleIsNotInPlannedMaintenance) {
  const auto refusal = [this]() -> std::string {
    round();
    for (const auto& reading : facts_.readings) {
      if (reading.family->name == "quorumwatch_member_serving" && reading.value == 0) return reading.detail;
    }
    return "";
  };
  auto& status = *reports_[2].status;
  status.state = State::recovering;
  status.maintenance = true;
  status.sync_source.clear();
  EXPECT_EQ(refusal(), "") << "an idle member may have no sync source";
  ASSERT_EQ(facts_.warnings.size(), 1U);
  EXPECT_THAT(facts_.warnings[0].text, HasSubstr("maintenance mode"));

  reports_[0].status->applied = optime(2000, 2);
  EXPECT_THAT(refusal(), HasSubstr("if it is too stale"));
  EXPECT_TRUE(facts_.warnings.empty());
  status.sync_source = "a";
  EXPECT_EQ(refusal(), "") << "the member is catching up";

  status.too_stale = true;
  EXPECT_THAT(refusal(), HasSubstr("needs a new copy of the data"));
}

TEST_F(MongodbSet, MembersAreMatchedByTheirOwnNames) {
  round();
  EXPECT_EQ(facts_.claims[1].follows, "A");
  EXPECT_EQ(story_.value("leader_views"), 1);
  EXPECT_EQ(story_.value("quorum_failures_tolerated"), 1);
  EXPECT_EQ(lag("B"), 0);
  EXPECT_EQ(story_.value("replication_lag_entries{member=B}"), std::nullopt);
}

TEST_F(MongodbSet, SplitHorizonsAreTranslated) {
  elect("a", 1, "");
  for (auto& report : reports_) {
    report.hello.me += ".outside";
    report.hello.primary += ".outside";
    for (auto& host : report.hello.listed) host += ".outside";
  }
  round();
  ASSERT_EQ(facts_.warnings.size(), 3U) << "a member that is not in its own configuration is a gap";
  EXPECT_EQ(facts_.warnings[0].reason, GapReason::unreadable);

  refuse_login(2);
  for (const std::size_t i : {0U, 1U}) {
    for (auto& member : reports_[i].config->members) member.horizons = {member.host + ".outside"};
  }
  MongoHorizons().use_internal_names(reports_);
  round();
  EXPECT_TRUE(facts_.warnings.empty());
  for (const auto& claim : facts_.claims) EXPECT_TRUE(claim.votes) << claim.member;
  EXPECT_EQ(facts_.claims.at(2).follows, "A");
}

TEST_F(MongodbSet, WithoutALoginAPassiveMemberCountsAsAVoter) {
  for (std::size_t member = 0; member < 3; ++member) {
    refuse_login(member);
    reports_[member].hello.listed = {"a", "b"};
  }
  reports_[2].hello.passive = true;
  round();
  EXPECT_TRUE(facts_.claims[2].votes);
  EXPECT_TRUE(facts_.memberships.empty()) << "`hello` does not list the hidden member";
}

TEST_F(MongodbSet, AVoterThatStillNamesTheOldPrimaryDoesNotEndTheElection) {
  round();
  reports_[2].status->term = 2;
  round();
  EXPECT_THAT(story_.elections(), ElementsAre(0, 0, 0, 0));
  elect("b", 2, "priorityTakeover");
  round();
  EXPECT_THAT(story_.elections(), ElementsAre(1, 0, 0, 0));
}

TEST_F(MongodbSet, AnElectionWaitsForTheWinnersReason) {
  round();
  const auto before = reports_[1];
  elect("b", 2, "electionTimeout");
  const auto after = std::exchange(reports_[1], before);
  round();
  EXPECT_THAT(story_.elections(), ElementsAre(0, 0, 0, 0));
  reports_[1] = after;
  round();
  EXPECT_THAT(story_.elections(), ElementsAre(0, 1, 0, 0));
}

TEST_F(MongodbSet, AnElectionIsCountedIfOnlyTheWinnerIsUnreachable) {
  round();
  elect("b", 2, "stepUpRequest");
  reports_.erase(reports_.begin() + 1);
  round();
  EXPECT_THAT(story_.elections(), ElementsAre(1, 0, 0, 0)) << "faster than the election timeout";
}

TEST_F(MongodbSet, ARestartedMemberWithAnOldTermIsNoRegression) {
  elect("a", 5, "electionTimeout");
  round();
  reports_[2].status->term = 4;
  reports_[2].hello.primary = "";
  round();
  EXPECT_EQ(story_.value("leader_epoch_regressions_total"), 0);
}

TEST_F(MongodbSet, APrimaryThatWakesFromAPauseIsFenced) {
  round();
  const auto stale = reports_[0];
  elect("b", 2, "electionTimeout");
  reports_[0] = stale;
  round();
  round();
  EXPECT_EQ(story_.split_brain("fenced"), 1);
  EXPECT_EQ(story_.split_brain("unfenced"), 0);
}

TEST_F(MongodbSet, InitialSyncHasNoLagAndWarnsOnlyAfterAFailure) {
  reports_[2].status->state = State::initial_sync;
  reports_[2].status->applied = OpTime();
  round();
  EXPECT_EQ(lag("C"), std::nullopt);
  EXPECT_EQ(story_.value("quorum_failures_tolerated"), 1);
  const auto refusing = [this] {
    return std::ranges::count_if(facts_.readings, [](const Reading& reading) { return reading.value == 0; });
  };
  EXPECT_EQ(refusing(), 0);
  reports_[2].status->failed_initial_syncs = 1;
  round();
  EXPECT_EQ(refusing(), 1);
}

TEST_F(MongodbSet, ANoOpOnAnIdleSetIsNoLag) {
  round();
  reports_[0].status->applied = optime(1019, 1);
  round();
  EXPECT_NEAR(lag("B").value(), 0, 0.01);
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 0);
  round();
  EXPECT_NEAR(lag("B").value(), 5, 0.01);
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 1);
  reports_[0].status->committed = optime(1010, 1);
  round();
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 0) << "slow commits do not hang";
}

TEST_F(MongodbSet, FaultsThatAreOlderThanTheDaemon) {
  reports_[0].status->applied = optime(4621, 1);
  reports_[2].hello.delay = std::chrono::hours(1);
  round();
  EXPECT_EQ(lag("B"), 3600);
  EXPECT_EQ(lag("C"), 0);
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), std::nullopt);
  round();
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 1);
  elect("b", 2, "electionTimeout");
  round();
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 0) << "the hang ends with its leadership";
}

TEST_F(MongodbSet, TimeWithoutAPrimaryIsNoLag) {
  reports_[0].status->applied = optime(4621, 2);
  round();
  EXPECT_EQ(lag("B"), 0);
}

TEST_F(MongodbSet, AMemberWithoutLoginBelongsToTheSetThatItLists) {
  for (const std::size_t member : {0U, 1U, 2U}) {
    refuse_login(member);
    round();
    round();
    EXPECT_EQ(story_.split_brain("identity"), 0);
    EXPECT_EQ(story_.value("leaders"), 1);
    EXPECT_EQ(story_.value("leader_epoch"), 1);
    EXPECT_EQ(lag("C"), 0);
  }
  reports_[2].hello.listed = {"c"};
  reports_[2].hello.primary = "c";
  reports_[2].hello.elected_in = 1;
  round();
  round();
  EXPECT_EQ(story_.split_brain("identity"), 1);
}

TEST_F(MongodbSet, ServersWithoutAConfigurationHaveNoLeader) {
  for (auto& report : reports_)
    report = {.member = report.member, .hello = {.kind = Hello::Kind::unconfigured}};
  round();
  round();
  EXPECT_GT(story_.value("leader_absent_seconds"), 0);
}

TEST(Mongodb, RoutersClaimNothing) {
  const std::vector<MongoReport> routers{{.member = "a", .hello = {.kind = Hello::Kind::router}},
                                         {.member = "b", .hello = {.kind = Hello::Kind::router}}};
  const auto facts = MongoFacts().read(routers);
  EXPECT_TRUE(facts.claims.empty());
  EXPECT_EQ(facts.round_trips.size(), 2U);
  EXPECT_EQ(facts.responded.size(), 2U);
}

TEST(Mongodb, ShardsAreLimitedAndForgotten) {
  MongoReport router{.member = "r", .shards = wire::mongodb::ShardMap()};
  for (int i = 0; i < 300; ++i) (*router.shards)["s" + std::to_string(i)] = {"h" + std::to_string(i)};
  MongoShards shards;
  shards.observe(std::span(&router, 1));
  EXPECT_EQ(shards.list().members.size(), 256U);
  EXPECT_EQ(shards.list().warnings.at(0).reason, GapReason::limit);
  shards.observe({});
  EXPECT_EQ(shards.list().members.size(), 256U);
  router.shards = wire::mongodb::ShardMap{{"s1", {"h1"}}};
  shards.observe(std::span(&router, 1));
  EXPECT_EQ(shards.list().members.size(), 1U);
}

TEST(Mongodb, ACrashIsNoRollback) {
  MongoRollbacks rollbacks;
  EXPECT_EQ(rollbacks.count(), std::nullopt);
  rollbacks.observe("first", 7);
  rollbacks.observe("second", 8);
  EXPECT_EQ(rollbacks.count(), 0U);
  rollbacks.observe("second", 9);
  rollbacks.observe("third", 11);
  rollbacks.observe("empty", 1);
  EXPECT_EQ(rollbacks.count(), 2U);
}

std::string mongodb_problems(const std::string& keys) {
  const config::Kind table{.system = "mongodb", .summary = "", .read = [](config::Fields& fields) {
                             return std::any(kMongodb.read(fields));
                           }};
  const auto loaded =
      config::load_text("targets: [{system: mongodb, name: t, " + keys + "}]", "t.yml", std::span(&table, 1));
  std::string out;
  for (const auto& problem : loaded.problems) out += problem.print();
  return out;
}

TEST(Mongodb, ConnectionStringsAreExplainedAndNeverQuoted) {
  EXPECT_EQ(mongodb_problems("srv: 'mongodb+srv://db.example/'"), "");
  EXPECT_THAT(mongodb_problems("username: u"), HasSubstr("or set 'srv'"));
  EXPECT_THAT(mongodb_problems("srv: db.example, members: [a]"), HasSubstr("cannot be combined"));
  for (const auto* keys :
       {"srv: 'mongodb+srv://u:hunter2@db.example'", "members: ['mongodb://u:hunter2@a']"}) {
    EXPECT_THAT(mongodb_problems(keys), HasSubstr("mongodb+srv://NAME"));
    EXPECT_THAT(mongodb_problems(keys), Not(HasSubstr("hunter2")));
  }
}

TEST_F(MongodbSet, WithAnArbiterCommitsHangOnlyIfClientsWaitForAMajority) {
  reports_.erase(reports_.begin() + 1, reports_.end());
  reports_[0].status->rows[1].healthy = false;
  reports_[0].status->rows[2].state = State::arbiter;
  reports_[0].status->applied = optime(1019, 1);
  round();
  round();
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 1);

  reports_[0].writes.defaults_to_primary = true;
  round();
  EXPECT_EQ(story_.value("commits_hanging{member=A}"), 0);
  EXPECT_THAT(facts_.warnings.at(0).text, HasSubstr("the default is w: 1"));
}

TEST_F(MongodbSet, AShardIsNotWrittenToDirectly) {
  round();
  EXPECT_EQ(mongo_write_route(reports_, facts_).kind, WriteRoute::Kind::leader);
  reports_[1].writes.is_shard = true;
  EXPECT_TRUE(mongo_write_route(reports_, facts_).why_not.deliberate);
}

class MongodbStop : public MongodbSet {
 protected:
  void SetUp() override {
    MongodbSet::SetUp();
    reports_[0].writes.default_w = {.mode = "majority"};
  }
  auto& listed(std::size_t member) { return reports_[0].config->members[member]; }
  std::string stop(const HostSet& members, bool sharded = false) {
    round();
    add_mongo_requirements(reports_, reader_, sharded, facts_);
    return after_stop(facts_, members);
  }
};

TEST_F(MongodbStop, ArbitersAndDelayedMembersAcknowledgeNoWrites) {
  EXPECT_THAT(stop({"B"}), is_answer("yes"));
  listed(2).arbiter = true;
  EXPECT_THAT(stop({"B"}), is_answer("no", "w: majority"));
  EXPECT_THAT(stop({"C"}), is_answer("yes"));
  listed(2) = {.host = "c", .delayed = true};
  EXPECT_THAT(stop({"B"}), is_answer("no", "w: majority"));
}

TEST_F(MongodbStop, ThePrimaryNeedsAnElectableSuccessor) {
  listed(1).electable = false;
  EXPECT_THAT(stop({"A"}), is_answer("yes", "C would take over"));
  listed(2).electable = false;
  EXPECT_THAT(stop({"A"}), is_answer("no", "priority"));
}

TEST_F(MongodbStop, TheDefaultWriteConcernCounts) {
  auto& w = reports_[0].writes.default_w;
  w = {.members = 1};
  EXPECT_THAT(stop({"A"}), is_answer("yes", "would be lost"));
  w = {.members = 3};
  EXPECT_THAT(stop({"B"}), is_answer("no", "default write concern"));
  w = {.mode = "two_sites"};
  EXPECT_THAT(stop({"B"}), is_answer("unknown", "tags"));
  w.reset();
  EXPECT_THAT(stop({"B"}), is_answer("unknown", "serverStatus"));
}

TEST_F(MongodbStop, AShardedClusterNeedsARouterAndItsMap) {
  for (auto& report : reports_) report.scope = "rs0";
  reports_.push_back({.member = "R", .hello = {.kind = Hello::Kind::router}});
  EXPECT_THAT(stop({"B"}, true), is_answer("unknown", "shards"));
  reports_.back().shards.emplace();
  EXPECT_THAT(stop({"B"}, true), is_answer("yes"));
  EXPECT_THAT(stop({"B", "C"}, true), is_answer("no", "rs0: "));
  EXPECT_THAT(stop({"R"}, true), is_answer("no", "mongos"));
}

TEST_F(MongodbSet, ApplyingEntriesIsNoProgressForTheWritesThatWaitForANewPrimary) {
  const auto waiting_writes = [this](std::uint64_t applied_second) {
    reports_[0].hello.applied = optime(applied_second, 1);
    round();
    add_mongo_service_facts(reports_, facts_);
    return facts_.pending_work;
  };
  reports_[0].hello.writable = false;
  EXPECT_EQ(waiting_writes(2000).at(0).progress, waiting_writes(2001).at(0).progress);
  reports_[0].hello.writable = true;
  EXPECT_TRUE(waiting_writes(2002).empty());
}

}  // namespace
}  // namespace qw::probes
