#include "daemon/app/commands/round_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/app/commands/once.hpp"
#include "daemon/app/commands/text_table.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/signals/judgement.hpp"
#include "probes/signals/service/limits.hpp"
#include "tests/support/cpp/in_order.hpp"

namespace qw {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;

/// A round as a Target makes it: the real signals judge the facts.
class TableTest : public testing::Test {
 protected:
  LeadershipClaim& claim(std::string member, Claim what, std::optional<std::uint64_t> epoch = 7,
                         std::string follows = "") {
    auto& out = facts.claims.emplace_back();
    out.member = std::move(member);
    out.asked = asked();
    out.claim = what;
    out.tenure = {.lineage = "c1", .epoch = epoch, .token = ""};
    if (!follows.empty()) out.follows = std::move(follows);
    return out;
  }
  ReplicaPosition& position(std::string member, Role role, std::uint64_t at, Link link = Link::unknown) {
    auto& out = facts.positions.emplace_back();
    out.member = out.reported_by = std::move(member);
    out.asked = asked();
    out.role = role;
    out.lineage = "c1";
    out.position = at;
    out.link = link;
    return out;
  }
  void silent(std::string member, std::string reason) {
    facts.unanswered.push_back({.member = std::move(member),
                                .asked = asked(),
                                .error = Error(ErrorKind::refused, std::move(reason))});
  }
  RequestTimes asked() {
    now += milliseconds(2);  // there is time between the questions, so that an overlap has a length
    return {.sent = now - milliseconds(1), .received = now};
  }
  std::string print(bool color = false) {
    Samples samples("etcd", "plane");
    signals::Judgement judgement;
    judgement.begin();
    judgement.observe(facts);
    for (auto& look : second_looks) {
      judgement.observe(look);
      facts.append(std::move(look));
    }
    judgement.report(now, samples);
    for (const auto& reading : readings) {
      std::vector<Samples::Label> labels;
      for (const auto& [name, value] : reading.labels) labels.push_back({name, value});
      samples.add(*reading.family, reading.value, labels);
    }
    Round round;
    round.target = {.system = "etcd", .name = "plane"};
    round.started = SteadyTime(seconds(100));
    round.finished = now;
    round.at = WallTime(seconds(1'700'000'000));
    round.success = !facts.claims.empty() || !facts.round_trips.empty();
    round.reason = round.success ? "" : "etcd plane: no member answered: connection refused (a)";
    round.facts = facts;
    if (round.success) round.samples = samples.take();
    std::vector<std::string> notes;
    const auto text = print_round(round, problems_in({round}, {}).front(), color, notes);
    return text + print_notes(notes, color);
  }

  /// What was found so far was the first look, or an earlier one; `facts` is the next.
  Facts take() { return std::exchange(facts, Facts()); }

  Facts facts;
  std::vector<Facts> second_looks;
  std::vector<Reading> readings;
  SteadyTime now{seconds(100)};
};

TEST_F(TableTest, AHealthyClusterSaysWhoLeadsInWhichEpochAndWhoIsBehind) {
  claim("a:1", Claim::leader);
  claim("b:1", Claim::not_leader, 7, "a:1");
  position("a:1", Role::leader, 18'446'744'073'709'551'000ULL);
  position("b:1", Role::replica, 18'446'744'073'709'550'900ULL, Link::up);
  facts.round_trips.push_back(
      {.member = "b:1", .method = "http", .asked = asked(), .value = milliseconds(2), .error = {}});
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("etcd plane   2023-11-14T22:13:20Z"));
  EXPECT_THAT(text, HasSubstr("leader: a:1, epoch 7, since ?"));
  EXPECT_THAT(text, HasSubstr("18446744073709550900")) << "positions are exact";
  EXPECT_THAT(text, HasSubstr("100B")) << text;
  EXPECT_THAT(text, HasSubstr("2ms"));
  EXPECT_THAT(text, HasSubstr("up"));
  EXPECT_THAT(text, HasSubstr("? since:")) << "what is unknown has a note";
  EXPECT_THAT(text, Not(HasSubstr("SPLIT BRAIN")));
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
}

TEST_F(TableTest, RolesInStreamsHideNeitherTheLeaderNorAnOfflineReplica) {
  claim("a:1", Claim::leader);
  claim("a:1", Claim::not_leader, 7, "b:1").scope = "orders";
  claim("b:1", Claim::leader).scope = "orders";
  claim("b:1", Claim::not_leader, 7, "a:1");
  auto& offline = claim("server-3", Claim::unknown);
  offline.scope = "orders";
  offline.abstains = true;
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("leader: a:1, epoch 7"));
  EXPECT_THAT(text, Not(HasSubstr("leader: b:1")));
  EXPECT_THAT(text, testing::ContainsRegex("server-3 +- "));
}

TEST_F(TableTest, ALimitIsShownWithItsFreeShare) {
  claim("a:1", Claim::leader);
  facts.responded.emplace_back().member = "a:1";
  facts.headroom = {{"a:1", "disk", 30e9, 40e9, "/"}, {"a:1", "transaction_ids", 1, 10, "database shop"}};
  signals::Limits limits;
  limits.observe(facts);
  limits.add_readings(facts.readings);
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("a:1 disk /: 25% free (10GB of 40GB)\n"));
  EXPECT_THAT(text, HasSubstr("a:1 transaction_ids: 90% free (database shop)\n"));
}

TEST_F(TableTest, AMemberThatIsSilentIsUnknownNotZero) {
  claim("a:1", Claim::leader);
  position("a:1", Role::leader, 100);
  silent("c:1", "connection refused");
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("c:1: probe failed: connection refused"));
  const auto at = text.find("\n  c:1");
  const auto row = text.substr(at + 1, text.find('\n', at + 1) - at - 1);
  EXPECT_THAT(row, HasSubstr("NO"));
  EXPECT_THAT(row, HasSubstr("?"));
  EXPECT_THAT(row, Not(HasSubstr("0")));
}

TEST_F(TableTest, NodesHaveTheWayToEachAndNoColumnsOfLeaders) {
  const auto packets = [this](std::string member, std::uint64_t received) {
    PacketTrain train;
    train.member = member;
    train.method = "stamp";
    train.asked = asked();
    train.sent = 50;
    train.received = received;
    facts.trains.push_back(train);
    if (received == 0) return;
    facts.round_trips.push_back({.member = std::move(member),
                                 .method = "stamp",
                                 .asked = train.asked,
                                 .value = std::chrono::microseconds(120),
                                 .error = std::chrono::microseconds(4)});
  };
  packets("10.0.0.1", 50);
  packets("10.0.0.2", 49);
  packets("10.0.0.3", 0);
  const auto text = print();
  EXPECT_THAT(text, Not(HasSubstr("EPOCH")));
  EXPECT_THAT(text, HasSubstr("PEER"));
  EXPECT_THAT(text, HasSubstr("120us +- 4us"));
  EXPECT_THAT(text, HasSubstr("0 of 50"));
  EXPECT_THAT(text, HasSubstr("1 of 50"));
  EXPECT_THAT(text, HasSubstr("no response"));
  const auto table = text.substr(text.find("PEER"));
  EXPECT_TRUE(appear_in_order(table, "10.0.0.3", "10.0.0.1")) << "those in trouble first\n" << text;
}

TEST_F(TableTest, WhenNobodyAnsweredTheReasonIsThere) {
  silent("a", "connection refused");
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("PROBE FAILED"));
  EXPECT_THAT(text, HasSubstr("no member answered: connection refused (a)"));
}

TEST_F(TableTest, WhenNobodyLeadsThatIsNotHidden) {
  claim("a:1", Claim::not_leader);
  claim("b:1", Claim::not_leader).campaigning = true;
  const auto text = print();
  EXPECT_THAT(text, testing::AnyOf(HasSubstr("leader: NO LEADER"), HasSubstr("leader: ?")));
  EXPECT_THAT(text, HasSubstr("candidate"));
}

TEST_F(TableTest, AProvenOverlapIsASplitBrain) {
  claim("a:1", Claim::leader, 7);
  claim("b:1", Claim::leader, 8);
  auto first = take();
  first.traits.fencing = Fencing::unfenced;
  for (const auto& [member, epoch] : {std::pair("a:1", 7U), std::pair("b:1", 8U)}) {
    claim(member, Claim::leader, epoch);
    second_looks.push_back(take());
  }
  facts = std::move(first);
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("SPLIT BRAIN (unfenced): a:1 and b:1 are leaders at the same time and accept "
                              "writes, start not observed"))
      << text;
  EXPECT_THAT(text, HasSubstr("leader: a:1, epoch 7"));
  EXPECT_THAT(text, HasSubstr("leader: b:1, epoch 8"));
}

TEST_F(TableTest, TwoLeadersThatNobodyFollowedUpAreAClaimOnly) {
  claim("a:1", Claim::leader, 7);
  claim("b:1", Claim::leader, 8);
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("an overlap in time is not confirmed"));
  EXPECT_THAT(text, Not(HasSubstr("SPLIT BRAIN")));
}

TEST_F(TableTest, TwoLeadersWithinTheTimeOfAFailOverAreSaidToBeSo) {
  claim("a:1", Claim::leader, 7);
  claim("b:1", Claim::leader, 8);
  auto first = take();
  first.traits = {.fencing = Fencing::unfenced, .failure_detection = seconds(1), .settling = seconds(30)};
  claim("a:1", Claim::leader, 7);
  second_looks.push_back(take());
  facts = std::move(first);
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("2 members were leader at the same time"));
  EXPECT_THAT(text, Not(HasSubstr("SPLIT BRAIN")));
}

TEST_F(TableTest, WhatTheSystemItselfComplainsOfIsThere) {
  claim("a:1", Claim::leader);
  readings.push_back(
      {.family = &probes::kAlarmActive, .labels = {{"member", "a:1"}, {"alarm", "NOSPACE"}}, .value = 1});
  EXPECT_THAT(print(), HasSubstr("the NOSPACE alarm is active on a:1"));
}

TEST_F(TableTest, WhatAPersonShouldPutRightIsThereWithItsCure) {
  claim("a:1", Claim::leader);
  facts.warnings.push_back({.member = "a:1", .text = "columns are hidden: GRANT pg_monitor TO quorumwatch"});
  EXPECT_THAT(print(), HasSubstr("a:1: columns are hidden: GRANT pg_monitor TO quorumwatch"));
}

TEST_F(TableTest, TextFromATargetCannotSpeakToTheTerminal) {
  claim("a\x1b[2J:1", Claim::leader).follows = "x\r\ny";
  silent("b", "bad \x1b]0;title\x07 reply");
  const auto text = print();
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
  EXPECT_THAT(text, Not(HasSubstr("\r")));
}

TEST_F(TableTest, ColoursAreOnlyThereWhenAskedFor) {
  claim("a:1", Claim::leader);
  EXPECT_THAT(print(true), HasSubstr("\x1b[32ma:1\x1b[0m"));
}

TEST_F(TableTest, ConsumersAreListedTheWorstFirstWithTheReason) {
  claim("a:1", Claim::leader);
  TopicLog topic{.topic = "payments", .identity = "1", .retention = {}, .partitions = {}};
  topic.partitions.push_back(
      {.partition = 0, .end = 500, .stable_end = {}, .start = 100, .asked_end = asked()});
  const auto group = [&](std::string name, std::uint64_t committed) {
    facts.groups.push_back({.name = std::move(name),
                            .asked = asked(),
                            .coordinator = "a:1",
                            .state = ConsumerState::empty,
                            .members = 0,
                            .generation = {},
                            .topics = {{.topic = "payments", .commits = {{0, committed}}, .assigned = {}}}});
  };
  group("billing", 500);
  group("audit", 40);
  group("night", 450);
  facts.topics.push_back(std::move(topic));
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("audit"));
  EXPECT_TRUE(appear_in_order(text, "audit", "billing"));
  EXPECT_THAT(text, HasSubstr("60 messages were deleted by retention before being consumed"));
  EXPECT_THAT(text, HasSubstr("400"));
  EXPECT_THAT(text, HasSubstr("no backlog"));
  EXPECT_THAT(text, HasSubstr("?       the group has no members")) << "who comes later one round cannot see";
}

// In Kubernetes a Redis and its Sentinel differ in their ports alone.
TEST_F(TableTest, NamesAreWhole) {
  const std::string host = "sessions-redis-0.sessions-redis-headless.production.svc.cluster.local:";
  claim(host + "6379", Claim::leader);
  claim(host + "26379", Claim::not_leader);
  EXPECT_THAT(print(), HasSubstr(host + "6379 "));
  EXPECT_THAT(print(), HasSubstr(host + "26379 "));
}

TEST(Columns, AreCountedAsATerminalDoes) {
  EXPECT_EQ(columns_of("orders"), 6U);
  EXPECT_EQ(columns_of("日本語"), 6U);
  EXPECT_EQ(columns_of("e\u0301t\u00e9"), 3U);
  EXPECT_EQ(columns_of("שלום"), 4U);
  EXPECT_EQ(columns_of("🚀\u200b"), 2U);
}

TEST_F(TableTest, AClockHasItsBoundItsSourceAndItsState) {
  const auto shows = [&](std::string member, milliseconds ahead, milliseconds round_trip) {
    claim(member, Claim::not_leader);
    const WallTime wall(seconds(1'700'000'000));
    facts.clocks.push_back({.member = std::move(member),
                            .source = "ntp",
                            .asked = {.sent = now, .received = now + round_trip},
                            .local_sent = wall,
                            .local_received = wall + round_trip,
                            .remote = wall + ahead + round_trip / 2,
                            .resolution = {}});
    now += round_trip;
  };
  shows("a:1", milliseconds(3), milliseconds(2));
  shows("b:1", milliseconds(-4), milliseconds(2));
  shows("c:1", milliseconds(9000), milliseconds(2));
  shows("d:1", milliseconds(0), milliseconds(1400));
  const auto text = print();
  EXPECT_THAT(text, HasSubstr("+3ms +- 1.1ms by ntp, in sync"));
  EXPECT_THAT(text, HasSubstr("-4ms +- 1.1ms by ntp, in sync"));
  EXPECT_THAT(text, HasSubstr("+9s +- 1.1ms by ntp, SKEWED"));
  EXPECT_THAT(text, HasSubstr("+- 700.1ms by ntp, ?"));
  EXPECT_THAT(text, HasSubstr("c:1: clock differs from the clocks of most members"));
  EXPECT_THAT(text, Not(HasSubstr("host's clock disagrees")));
}

TEST_F(TableTest, AClaimAboutAClockIsShownAsOne) {
  claim("a:1", Claim::not_leader);
  ClockState told{};
  told.member = "a:1";
  told.source = "chrony";
  told.offset = -milliseconds(250);
  told.bound = std::chrono::microseconds(2);
  facts.clock_states.push_back(told);
  EXPECT_THAT(print(), HasSubstr("-250ms +- 2us from true time (self-reported)"));
}

}  // namespace
}  // namespace qw
