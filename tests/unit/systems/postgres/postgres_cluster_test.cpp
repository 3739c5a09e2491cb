// Converts the responses of a cluster's members into facts.
#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/text.hpp"
#include "probes/systems/postgres/postgres_requirements.hpp"
#include "probes/systems/postgres/postgres_unsupported.hpp"
#include "tests/support/cpp/stop_answers.hpp"
#include "tests/unit/systems/postgres/postgres_fixture.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

const std::vector<net::HostPort> kMembers{{"10.0.0.1", 5432}, {"10.0.0.2", 5432}, {"10.0.0.3", 5432}};
constexpr std::uint64_t kSegment3 = 0x3000000;

/// A cluster of three members that is polled once a second.
class PostgresClusterTest : public ::testing::Test {
 protected:
  /// Each server has its own start time. `server` makes another server respond at this member's address.
  PostgresOutcome responding(std::size_t index, PostgresRows rows, std::optional<std::size_t> server = {}) {
    const auto& member = kMembers[index];
    auto& started = rows.role[postgres::RoleColumn::started];
    started = std::to_string(parse_uint64(*started).value_or(0) + server.value_or(index));
    PostgresExchange exchange{
        .sent = now_, .sent_wall = WallTime(1700000000s), .pinged = now_ + 1ms, .answers = {}};
    for (auto& table : rows.tables()) {
      const auto after = 2ms * static_cast<int>(exchange.answers.size() + 1);
      exchange.answers.push_back({std::move(table), now_ + after, WallTime(1700000000s + after)});
    }
    auto read = read_postgres(member.print(), exchange);
    EXPECT_TRUE(read) << read.error().message();
    return {
        .member = member.print(), .peer = member.host, .asked = {now_, now_ + 2ms}, .said = std::move(read)};
  }
  PostgresOutcome unreachable(std::size_t index, bool in_order = false) {
    return {.member = kMembers[index].print(),
            .peer = {},
            .asked = {now_, now_ + 2ms},
            .said = fail(ErrorKind::refused, "connection refused"),
            .ended_in_order = in_order};
  }
  Facts poll(std::vector<PostgresOutcome> outcomes) {
    now_ += 1s;
    return cluster_.read(outcomes);
  }

  ProbeMemory memory_ = ProbeMemory::for_new_target();
  PostgresCluster cluster_{kMembers, false, memory_};
  SteadyTime now_{1h};
};

PostgresRow sender(std::string name, std::string address, std::string state, std::string replied,
                   std::string replayed = "0/3000080") {
  return {std::move(name),     std::move(address), std::move(state), "0",
          std::move(replayed), std::move(replied), std::nullopt,     std::nullopt};
}

const std::string kFirst = "10.0.0.1:5432", kSecond = "10.0.0.2:5432", kThird = "10.0.0.3:5432";

std::vector<std::string> warnings_of(const Facts& facts, std::string_view member) {
  std::vector<std::string> texts;
  for (const auto& warning : facts.warnings) {
    if (warning.member == member) texts.push_back(warning.text);
  }
  return texts;
}

std::set<std::string> replicas_in(const Facts& facts) {
  std::set<std::string> names;
  for (const auto& position : facts.positions) {
    if (position.role == Role::replica) names.insert(position.member);
  }
  return names;
}

TEST_F(PostgresClusterTest, APrimaryThatCommitsInASplitBrainAndRejoinsHasDiscardedWrites) {
  const auto split_and_repair = [this](int polls_with_commits) {
    for (int i = 0; i < 5; ++i) {
      auto promoted = responding(1, primary_rows("000000020000000000000003"));
      promoted.said->writes = i < polls_with_commits ? ClientWrites::some : ClientWrites::none;
      EXPECT_TRUE(poll({responding(0, primary_rows()), std::move(promoted)}).discarded_writes.empty());
    }
    EXPECT_TRUE(poll({responding(0, primary_rows()), unreachable(1)}).discarded_writes.empty());
    auto kept = primary_rows();
    kept.senders = {sender("walreceiver", "10.0.0.2", "streaming", "12:00:00")};
    return poll({responding(0, kept), responding(1, standby_rows())}).discarded_writes;
  };
  EXPECT_TRUE(split_and_repair(2).empty());
  const auto discarded = split_and_repair(3);
  ASSERT_EQ(discarded.size(), 1U);
  EXPECT_EQ(discarded.front().member, kSecond);
}

TEST_F(PostgresClusterTest, TheCommittingSideAndItsDiscardOutlastRestartsOfTheDaemon) {
  struct PollClock final : Clock {
    SteadyTime steady() const override { return now; }
    WallTime wall() const override { return WallTime(1700000000s) + later; }
    SteadyTime now;
    Nanoseconds later{};
  } clock;
  const auto restart = [&](Nanoseconds downtime) {
    clock.now = now_;
    clock.later = {};
    const auto stored = cluster_.discards().bookmarks(clock);
    cluster_ = PostgresCluster(kMembers);
    clock.later = downtime;
    cluster_.discards().restore(stored, clock);
  };
  const auto split = [&] {
    for (int i = 0; i < 3; ++i) {
      auto promoted = responding(1, primary_rows("000000020000000000000003"));
      promoted.said->writes = ClientWrites::some;
      poll({responding(0, primary_rows()), std::move(promoted)});
      restart(1s);
    }
  };
  const auto discards_after_repair = [&] {
    auto kept = primary_rows();
    kept.senders = {sender("walreceiver", "10.0.0.2", "streaming", "12:00:00")};
    return poll({responding(0, kept), responding(1, standby_rows())}).discarded_writes;
  };
  split();
  restart(48h);
  EXPECT_TRUE(discards_after_repair().empty());
  split();
  EXPECT_EQ(discards_after_repair().size(), 1U);
  restart(5min);
  EXPECT_EQ(std::chrono::round<std::chrono::minutes>(discards_after_repair().at(0).ago), 5min);
}

TEST_F(PostgresClusterTest, ReportsRolesPositionsAndClocks) {
  auto primary = primary_rows();
  primary.senders = {sender("walreceiver", "10.0.0.2", "streaming", "12:00:00"),
                     sender("archive", "10.0.9.9", "streaming", "12:00:00")};
  primary.slots = {
      {"s2", "1", "0", "16777216"}, {"gone", "0", "1", std::nullopt}, {"old", "0", std::nullopt, "1"}};
  const Facts facts = poll({responding(0, primary), responding(1, standby_rows("0/3000080"))});

  const auto* leader = claim_of(facts, "10.0.0.1:5432");
  ASSERT_TRUE(leader);
  EXPECT_EQ(leader->claim, Claim::leader);
  EXPECT_EQ(leader->tenure, (Tenure{"7710639032056344760", 1, "1700000000000000"}));
  EXPECT_FALSE(leader->votes);
  const auto* follower = claim_of(facts, "10.0.0.2:5432");
  ASSERT_TRUE(follower);
  EXPECT_EQ(follower->claim, Claim::not_leader);
  EXPECT_EQ(follower->follows, "10.0.0.1:5432");
  EXPECT_EQ(follower->tenure.epoch, 1u);

  const auto* own = position_of(facts, "10.0.0.2:5432", "10.0.0.2:5432");
  const auto* reported = position_of(facts, "10.0.0.2:5432", "10.0.0.1:5432");
  ASSERT_TRUE(own && reported);
  EXPECT_EQ(own->position, kSegment3 + 0x80);
  EXPECT_EQ(own->lineage, "7710639032056344760/1");
  EXPECT_EQ(own->link, Link::up);
  EXPECT_EQ(reported->position, own->position);
  EXPECT_EQ(position_of(facts, "10.0.0.1:5432", "10.0.0.1:5432")->position, kSegment3 + 0x100);
  EXPECT_TRUE(position_of(facts, "archive", "10.0.0.1:5432")) << "who is no member has its own name";

  EXPECT_EQ(reading_of(facts, "quorumwatch_postgres_slot_retained_bytes", "10.0.0.1:5432", "s2"), 16777216);
  EXPECT_EQ(reading_of(facts, "quorumwatch_postgres_slot_lost", "10.0.0.1:5432", "gone"), 1);
  EXPECT_FALSE(reading_of(facts, "quorumwatch_postgres_slot_retained_bytes", "10.0.0.1:5432", "gone"));
  EXPECT_FALSE(reading_of(facts, "quorumwatch_postgres_slot_lost", "10.0.0.1:5432", "old"))
      << "12 cannot tell";
  ASSERT_EQ(facts.clocks.size(), 2u);
  EXPECT_EQ(facts.clocks[0].remote, WallTime(1700000100s));
  EXPECT_EQ(facts.clocks[0].asked.received - facts.clocks[0].asked.sent,
            facts.clocks[0].local_received - facts.clocks[0].local_sent)
      << "else a slow answer that follows looks like a step of the clock";
  EXPECT_EQ(facts.round_trips[0].value, 1ms);
  EXPECT_EQ(facts.responded.size(), 2U);
}

TEST_F(PostgresClusterTest, ALinkIsDownWhenEitherEndReportsIt) {
  const auto link = [this](const std::string& replied, const PostgresRows& standby) {
    auto primary = primary_rows();
    if (!replied.empty()) primary.senders = {sender("w", "10.0.0.2", "streaming", replied)};
    return position_of(poll({responding(0, primary), responding(1, standby)}), "10.0.0.2:5432",
                       "10.0.0.2:5432")
        ->link;
  };
  EXPECT_EQ(link("", standby_rows()), Link::up) << "behind another address it may be listed under that one";
  EXPECT_EQ(link("1", standby_rows()), Link::up);
  for (const auto* reply : {"2", "2", "2", "2"})
    EXPECT_EQ(link(reply, standby_rows()), Link::up) << now_ - SteadyTime(1h);
  EXPECT_EQ(link("2", standby_rows()), Link::down)
      << "more than two of its intervals and a second without a reply";
  EXPECT_EQ(link("3", standby_rows()), Link::up);
  EXPECT_EQ(link("", standby_rows()), Link::down) << "it was listed, and is no more";
  EXPECT_EQ(link("4", standby_rows()), Link::up);
  auto cut = standby_rows();
  cut.receiver.clear();
  EXPECT_EQ(link("5", cut), Link::down);
  auto waiting = standby_rows();
  waiting.receiver.front()[0] = "waiting";
  EXPECT_EQ(link("6", waiting), Link::down);
  auto deaf = standby_rows();
  deaf.receiver.front()[4] = "35001";
  EXPECT_EQ(link("7", deaf), Link::down) << "it asked at half of wal_receiver_timeout, and heard nothing";
  auto hidden = standby_rows();
  hidden.receiver.front() = PostgresRow(7);
  EXPECT_EQ(link("8", hidden), Link::unknown);
}

TEST_F(PostgresClusterTest, AnUnreachableStandbyKeepsThePositionThatItsPrimaryReports) {
  auto primary = primary_rows();
  primary.senders = {sender("w", "10.0.0.2", "streaming", "1")};
  poll({responding(0, primary), responding(1, standby_rows())});
  Link link = Link::up;
  for (int i = 0; i < 4; ++i) {
    const Facts facts = poll({responding(0, primary), unreachable(1)});
    EXPECT_TRUE(unanswered_by(facts, "10.0.0.2:5432"));
    link = position_of(facts, "10.0.0.2:5432", "10.0.0.1:5432")->link;
  }
  EXPECT_EQ(link, Link::down);
}

TEST_F(PostgresClusterTest, ForksComeFromTheHistoryOfTheTimelineThatLeads) {
  auto newer = responding(1, primary_rows("000000030000000000000004", "0/4000000"));
  EXPECT_FALSE(cluster_.wants_history(*newer.said, now_)) << "its role may not read it";
  newer.said->may_replicate = true;
  EXPECT_EQ(cluster_.wants_history(*newer.said, now_), 3u);
  EXPECT_FALSE(cluster_.wants_history(*responding(0, primary_rows()).said, now_))
      << "the first timeline has none";

  cluster_.learn_history(*newer.said, now_, fail(ErrorKind::rejected, "no"));
  EXPECT_FALSE(cluster_.wants_history(*newer.said, now_ + 1s)) << "not in every round";
  EXPECT_TRUE(cluster_.wants_history(*newer.said, now_ + 1min));
  EXPECT_TRUE(poll({newer}).warnings.empty()) << "nobody misses it";

  cluster_.learn_history(*newer.said, now_,
                         std::vector<wire::TimelineSwitch>{{1, 0x3000000}, {2, 0x3800000}});
  const Facts alone = poll({newer});
  const auto* fork = &*position_of(alone, "10.0.0.2:5432", "10.0.0.2:5432")->forked_from;
  EXPECT_EQ(fork->lineage, "7710639032056344760/2") << "its parent, while nobody else leads";
  const Facts both = poll({responding(0, primary_rows()), newer});
  fork = &*position_of(both, "10.0.0.2:5432", "10.0.0.2:5432")->forked_from;
  EXPECT_EQ(fork->lineage, "7710639032056344760/1") << "the other leader's, two timelines back";
  EXPECT_EQ(fork->position, 0x3000000u);
}

TEST_F(PostgresClusterTest, AHiddenHistoryIsReportedWhileThereAreTwoPrimaries) {
  const auto newer = responding(1, primary_rows("000000030000000000000004", "0/4000000"));
  EXPECT_TRUE(poll({responding(0, primary_rows()), newer}).warnings.at(0).text.contains("REPLICATION"));
}

TEST_F(PostgresClusterTest, OnlyAPrimaryThatShutsDownHandsOver) {
  poll({responding(0, primary_rows()), responding(1, standby_rows())});
  const Facts crashed = poll({unreachable(0), unreachable(1, true)});
  EXPECT_TRUE(crashed.claims.empty());
  EXPECT_TRUE(crashed.responded.empty());
  EXPECT_EQ(poll({unreachable(0, true)}).responded.size(), 1U) << "a hand-over alone is a successful round";
  const Facts ended = poll({unreachable(0, true), responding(1, standby_rows())});
  ASSERT_TRUE(claim_of(ended, "10.0.0.1:5432"));
  EXPECT_TRUE(claim_of(ended, "10.0.0.1:5432")->handing_over);
  EXPECT_EQ(claim_of(ended, "10.0.0.1:5432")->claim, Claim::unknown);
  EXPECT_TRUE(unanswered_by(ended, "10.0.0.1:5432"));
}

TEST_F(PostgresClusterTest, AStandbyKeepsItsTimelineWhileItsReceiverIsGone) {
  auto linked = standby_rows();
  linked.receiver.front()[1] = "2";
  poll({responding(1, linked)});
  auto cut = standby_rows();
  cut.receiver.clear();
  Facts facts = poll({responding(1, cut)});
  EXPECT_EQ(position_of(facts, "10.0.0.2:5432", "10.0.0.2:5432")->lineage, "7710639032056344760/2");
  EXPECT_FALSE(claim_of(facts, "10.0.0.2:5432")->tenure.epoch) << "an epoch that it may have left is none";
  cut.started("1700000999000000");
  facts = poll({responding(1, cut)});
  EXPECT_EQ(position_of(facts, "10.0.0.2:5432", "10.0.0.2:5432")->lineage, "7710639032056344760/1")
      << "after a restart only the control file is left";
}

TEST_F(PostgresClusterTest, WithOtherMembersTheTimelinesOfThoseThatStayAreKnown) {
  auto linked = standby_rows();
  linked.receiver.front()[1] = "2";
  poll({responding(0, primary_rows()), responding(1, linked)});
  cluster_ = PostgresCluster({kMembers[1]}, false, memory_);
  cluster_ = PostgresCluster(kMembers, false, memory_);
  auto cut = standby_rows();
  cut.receiver.clear();
  const Facts facts = poll({responding(1, cut), unreachable(0, true)});
  EXPECT_EQ(position_of(facts, "10.0.0.2:5432", "10.0.0.2:5432")->lineage, "7710639032056344760/2");
  EXPECT_FALSE(claim_of(facts, "10.0.0.1:5432")) << "that it led is forgotten with it";
}

TEST_F(PostgresClusterTest, AServiceNameResolvesToThePrimaryOfTheTimeline) {
  auto primary = primary_rows();
  primary.senders = {sender("walreceiver", "10.0.0.2", "streaming", "1")};
  auto standby = standby_rows();
  standby.receiver.front()[2] = "orders-rw";
  Facts facts = poll({responding(0, primary), responding(1, standby)});
  EXPECT_EQ(claim_of(facts, kSecond)->follows, kFirst);
  EXPECT_TRUE(claim_of(facts, kSecond)->hears_leader);
  for (int i = 0; i < 4; ++i) facts = poll({responding(0, primary), responding(1, standby)});
  EXPECT_EQ(position_of(facts, kSecond, kSecond)->link, Link::down)
      << "its sender's word counts all the same";
  facts = poll({unreachable(0), responding(1, standby)});
  EXPECT_EQ(claim_of(facts, kSecond)->follows, kFirst) << "it led when it last answered";
}

TEST_F(PostgresClusterTest, AStandbyOfAStandbyFollowsThatOnesLeader) {
  auto below = standby_rows();
  below.receiver.front()[2] = "10.0.0.2";
  Facts facts = poll({responding(0, primary_rows()), responding(1, standby_rows()), responding(2, below)});
  EXPECT_EQ(claim_of(facts, kThird)->follows, kFirst);
  EXPECT_TRUE(claim_of(facts, kThird)->hears_leader);
  auto cut = standby_rows();
  cut.receiver.front()[0] = "waiting";
  facts = poll({unreachable(0), responding(1, cut), responding(2, below)});
  EXPECT_EQ(claim_of(facts, kThird)->follows, kFirst);
  EXPECT_FALSE(claim_of(facts, kThird)->hears_leader) << "what it hears is a standby that hears nobody";

  auto circle = standby_rows();
  circle.receiver.front()[2] = "10.0.0.3";
  PostgresCluster two({kMembers[1], kMembers[2]});
  facts = two.read({responding(1, circle), responding(2, below)});
  EXPECT_FALSE(claim_of(facts, kSecond)->hears_leader) << "they follow each other";
  EXPECT_EQ(claim_of(facts, kSecond)->follows, kThird);
}

TEST_F(PostgresClusterTest, StandbysFollowAnUnreachablePrimary) {
  Facts facts = poll({unreachable(0), responding(1, standby_rows()), responding(2, standby_rows())});
  for (const auto& member : {kSecond, kThird}) {
    EXPECT_EQ(claim_of(facts, member)->follows, kFirst);
    EXPECT_TRUE(claim_of(facts, member)->hears_leader);
  }
  // A standby cluster: the first of them receives from elsewhere, the others from it.
  auto first = standby_rows();
  first.receiver.front()[2] = "primary.elsewhere";
  PostgresCluster standbys(kMembers);
  facts = standbys.read({responding(0, first), responding(1, standby_rows()), responding(2, standby_rows())});
  for (const auto& member : {kFirst, kSecond, kThird}) {
    EXPECT_EQ(claim_of(facts, member)->follows, "primary.elsewhere:5432");
    EXPECT_TRUE(claim_of(facts, member)->hears_leader);
  }
}

TEST_F(PostgresClusterTest, ALeaderThatIsNoMemberHasOneNameForAll) {
  auto by_service = standby_rows();
  by_service.receiver.front()[postgres::ReceiverColumn::sender_host] = "orders-rw";
  auto by_address = standby_rows();
  by_address.receiver.front()[postgres::ReceiverColumn::sender_host] = "10.9.9.9";
  Facts facts = poll({responding(1, by_service), responding(2, by_address)});
  EXPECT_EQ(claim_of(facts, kSecond)->follows, "orders-rw:5432");
  EXPECT_EQ(claim_of(facts, kThird)->follows, "orders-rw:5432") << "one writes in a timeline";
  EXPECT_EQ(claim_of(poll({responding(2, by_address)}), kThird)->follows, "orders-rw:5432")
      << "in a second look";
  by_address.receiver.front()[postgres::ReceiverColumn::timeline] = "2";
  facts = poll({responding(1, by_service), responding(2, by_address)});
  EXPECT_EQ(claim_of(facts, kThird)->follows, "10.9.9.9:5432");
}

TEST_F(PostgresClusterTest, ALogicalSubscriberIsNoReplica) {
  auto primary = primary_rows();
  primary.senders = {sender("Debezium Streaming", "10.0.0.2", "streaming", "1", "0/100"),
                     sender("walreceiver", "10.0.0.2", "streaming", "1"),
                     sender("copy", "10.0.9.9", "backup", "1")};
  primary.senders[0][postgres::SenderColumn::slot] = "cdc";
  primary.senders[0][postgres::SenderColumn::logical] = "1";
  const Facts facts = poll({responding(0, primary), responding(1, standby_rows("0/3000080"))});
  EXPECT_EQ(replicas_in(facts), std::set{kSecond});
  EXPECT_EQ(position_of(facts, kSecond, kFirst)->position, kSegment3 + 0x80);
}

TEST_F(PostgresClusterTest, StandbysOfOneAddressAreCountedOnce) {
  const std::vector<net::HostPort> members{{"10.0.0.1", 5432}, {"10.0.0.1", 5433}, {"10.0.0.1", 5434}};
  const auto replicas = [&](std::vector<PostgresRow> senders, std::size_t standbys, auto&& change) {
    PostgresCluster cluster(members);
    auto primary = primary_rows();
    primary.senders = std::move(senders);
    std::vector<PostgresOutcome> outcomes{responding(0, primary)};
    for (std::size_t i = 1; i <= standbys; ++i) {
      auto rows = standby_rows(i == 1 ? "0/3000080" : "0/2000000");
      change(i, rows.receiver.front());
      outcomes.push_back(responding(i, rows));
      outcomes.back().member = outcomes.back().said->member = members[i].print();
      outcomes.back().peer = "10.0.0.1";
    }
    return cluster.read(outcomes);
  };
  const auto nothing = [](std::size_t, PostgresRow&) {};
  const auto current = sender("walreceiver", "10.0.0.1", "streaming", "1");
  const auto late = sender("walreceiver", "10.0.0.1", "streaming", "2", "0/2000000");
  const std::string first = "10.0.0.1:5433", second = "10.0.0.1:5434";

  EXPECT_EQ(replicas_in(replicas({current, late}, 2, nothing)), (std::set{first, second}));
  Facts facts =
      replicas({current, late, sender("walreceiver", "10.0.0.1", "streaming", "3", "0/1000000")}, 2, nothing);
  EXPECT_EQ(replicas_in(facts), (std::set{first, second, std::string("walreceiver")})) << "who is no member";
  EXPECT_EQ(position_of(facts, "walreceiver", "10.0.0.1:5432")->position, 0x1000000u);

  auto slotted = std::vector{late, current};
  slotted[0][postgres::SenderColumn::slot] = "s2";
  slotted[1][postgres::SenderColumn::slot] = "s1";
  facts = replicas(slotted, 2, [](std::size_t i, PostgresRow& receiver) {
    receiver[postgres::ReceiverColumn::slot] = "s" + std::to_string(i);
  });
  EXPECT_EQ(replicas_in(facts), (std::set{first, second}));
  ASSERT_TRUE(position_of(facts, second, "10.0.0.1:5432")) << "slots tell which is which";
  EXPECT_EQ(position_of(facts, second, "10.0.0.1:5432")->position, 0x2000000u);
}

TEST_F(PostgresClusterTest, AStandbyBehindAGatewayIsTheMemberThatIsStreaming) {
  auto primary = primary_rows();
  primary.senders = {sender("walreceiver", "172.17.0.1", "streaming", "1")};
  Facts facts = poll({responding(0, primary), responding(1, standby_rows())});
  EXPECT_EQ(replicas_in(facts), std::set{kSecond});
  facts = poll({responding(0, primary), unreachable(1)});
  EXPECT_EQ(replicas_in(facts), std::set{kSecond}) << "it was there before";
  PostgresCluster fresh(kMembers);
  facts = fresh.read({responding(0, primary), unreachable(1)});
  EXPECT_EQ(replicas_in(facts), std::set{std::string("walreceiver")}) << "nobody said that it is a member";
}

TEST_F(PostgresClusterTest, OneServerUnderTwoNamesIsOneMember) {
  const Facts facts =
      poll({responding(0, primary_rows()), responding(1, primary_rows(), 0), responding(2, standby_rows())});
  EXPECT_TRUE(claim_of(facts, kFirst));
  EXPECT_FALSE(claim_of(facts, kSecond));
  EXPECT_EQ(claim_of(facts, kThird)->follows, kFirst);
  ASSERT_EQ(warnings_of(facts, kFirst).size(), 1u);
  EXPECT_TRUE(warnings_of(facts, kFirst).front().contains(kSecond));
  EXPECT_TRUE(facts.unanswered.empty());
}

TEST_F(PostgresClusterTest, AStandbyFedFromAnArchiveHasNoLinkAndIsBehindByASegment) {
  auto fed = standby_rows("0/2FFFFA0");
  fed.receiver.clear();
  fed.role[postgres::RoleColumn::fed_by_archive] = "1";
  const auto position = [&](const std::string& written) {
    const Facts facts =
        poll({responding(0, primary_rows("000000010000000000000003", written)), responding(1, fed)});
    return *position_of(facts, kSecond, kSecond);
  };
  EXPECT_EQ(position("0/3500000").link, Link::unknown);
  EXPECT_EQ(position("0/3500000").delay, Nanoseconds::max()) << "what it lacks is not archived yet";
  EXPECT_FALSE(position("0/4000100").delay) << "a whole segment waits for it";
  auto primary = primary_rows();
  primary.senders = {sender("other", "10.0.0.2", "streaming", "1")};
  EXPECT_FALSE(position_of(poll({responding(0, primary), responding(1, fed)}), kSecond, kFirst))
      << "who receives is another one";
  fed.role[postgres::RoleColumn::fed_by_archive] = std::nullopt;
  EXPECT_EQ(position("0/3500000").link, Link::unknown) << "its role may not see whether it should have one";
  fed.role[postgres::RoleColumn::fed_by_archive] = "0";
  EXPECT_EQ(position("0/3500000").link, Link::down);
}

TEST_F(PostgresClusterTest, AStandbyFedFromAnArchiveNamesNoPrimary) {
  auto fed = standby_rows();
  fed.receiver.clear();
  const auto names_leader = [&](std::optional<std::string> by_archive) {
    fed.role[postgres::RoleColumn::fed_by_archive] = std::move(by_archive);
    return claim_of(poll({responding(1, fed)}), kSecond)->names_leader;
  };
  EXPECT_FALSE(names_leader("1"));
  EXPECT_FALSE(names_leader(std::nullopt)) << "its role may not see it";
  EXPECT_TRUE(names_leader("0")) << "it has none now";
  fed.receiver.emplace_back(7);
  EXPECT_FALSE(names_leader("0")) << "it receives, and its role may not see from whom";
}

TEST_F(PostgresClusterTest, ReportsAStandbysConfiguredDelay) {
  auto delayed = standby_rows();
  delayed.role[postgres::RoleColumn::apply_delay] = "3600000";
  const Facts facts =
      poll({responding(0, primary_rows()), responding(1, delayed), responding(2, standby_rows())});
  EXPECT_EQ(position_of(facts, kSecond, kSecond)->delay, 1h);
  EXPECT_FALSE(position_of(facts, kThird, kThird)->delay);
}

TEST_F(PostgresClusterTest, CommitsHangWhenNoStandbyCanReleaseThem) {
  const auto hanging = [this](const std::string& required, int synchronous, PostgresTable commits) {
    auto primary = primary_rows();
    primary.role[postgres::RoleColumn::synchronous_wanted] = required;
    for (int i = 0; i < synchronous; ++i) {
      primary.senders.push_back(sender(fmt::format("s{}", i), fmt::format("10.0.9.{}", i), "streaming", "1"));
      primary.senders.back()[postgres::SenderColumn::synchronous] = "1";
    }
    primary.commits = std::move(commits);
    return reading_of(poll({responding(0, primary)}), "quorumwatch_postgres_commits_hanging", kFirst);
  };
  EXPECT_EQ(hanging("2", 1, {{"7", "100"}}), 1) << "FIRST 2, one is left";
  EXPECT_EQ(hanging("2", 1, {{"8", "200"}}), 1) << "and its client gave up, but the next one waits";
  EXPECT_EQ(hanging("1", 0, {}), 0) << "synchronous_commit=local waits for nobody";
  EXPECT_EQ(hanging("1", 1, {{"7", "300"}}), 0) << "every commit waits for a moment";
  EXPECT_EQ(hanging("1", 1, {{"7", "301"}}), 0) << "this is another one";
  EXPECT_EQ(hanging("1", 1, {{"7", "301"}, {"9", "302"}}), 1) << "a standby that is there and frozen";
  EXPECT_FALSE(
      reading_of(poll({responding(0, primary_rows())}), "quorumwatch_postgres_commits_hanging", kFirst))
      << "none are asked for";
}

TEST_F(PostgresClusterTest, AStandbysCopyOfASlotIsNotUnused) {
  auto standby = standby_rows();
  standby.slots = {{"cdc", std::nullopt, "0", "67108864"}};
  const Facts facts = poll({responding(1, standby)});
  EXPECT_FALSE(reading_of(facts, "quorumwatch_postgres_slot_active", kSecond, "cdc"));
  EXPECT_EQ(reading_of(facts, "quorumwatch_postgres_slot_retained_bytes", kSecond, "cdc"), 67108864);
}

TEST_F(PostgresClusterTest, AServerWithoutAWalPositionStillReportsItsRole) {
  auto writer = responding(0, primary_rows()), reader = responding(1, standby_rows());
  for (auto* outcome : {&writer, &reader}) {
    PostgresExchange exchange{.sent = now_, .sent_wall = {}, .pinged = now_ + 1ms, .answers = {}};
    auto rows = outcome == &writer ? primary_rows() : standby_rows();
    if (outcome == &reader) rows.receiver.clear();
    for (auto& table : rows.tables()) exchange.answers.push_back({std::move(table), now_ + 2ms, {}});
    exchange.answers[postgres::log].table =
        fail(ErrorKind::rejected, "not supported for Aurora (SQLSTATE 0A000)", "0A000");
    outcome->said = read_postgres(outcome->member, exchange);
    ASSERT_TRUE(outcome->said);
    exchange.answers[postgres::log].table =
        fail(ErrorKind::rejected, "canceling statement (SQLSTATE 57014)", "57014");
    EXPECT_FALSE(read_postgres(outcome->member, exchange))
        << "what took too long says nothing about the server";
  }
  reader.said->started += 1;
  const Facts facts = poll({writer, reader});
  EXPECT_EQ(claim_of(facts, kFirst)->claim, Claim::leader);
  EXPECT_EQ(claim_of(facts, kSecond)->claim, Claim::not_leader);
  EXPECT_TRUE(facts.positions.empty());
  EXPECT_TRUE(facts.unanswered.empty());
  ASSERT_EQ(warnings_of(facts, kFirst).size(), 1u);
  EXPECT_TRUE(warnings_of(facts, kFirst).front().contains("not supported for Aurora"));
}

TEST_F(PostgresClusterTest, AFailedStatementIsAGapUnlessAnOptionalPrivilegeOrFeatureIsMissing) {
  const auto reasons = [this](std::size_t part, const char* code) {
    auto primary = responding(0, primary_rows());
    PostgresExchange exchange{.sent = now_, .sent_wall = {}, .pinged = now_, .answers = {}};
    for (auto& table : primary_rows().tables())
      exchange.answers.push_back({std::move(table), now_ + 2ms, {}});
    exchange.answers[part].table = fail(ErrorKind::rejected, "failed", code);
    primary.said = read_postgres(primary.member, exchange);
    const Facts facts = poll({primary});
    std::string out;
    for (const auto& warning : facts.warnings) out += name(warning.reason);
    return out;
  };
  for (std::size_t part = postgres::log; part < postgres::parts; ++part) {
    SCOPED_TRACE(part);
    EXPECT_EQ(reasons(part, "42703"), "unreadable");
    EXPECT_EQ(reasons(part, "53200"), "unavailable");
    EXPECT_EQ(reasons(part, "0A000"), "none");
    const bool is_required = part >= postgres::identity && part <= postgres::commits;
    EXPECT_EQ(reasons(part, "42501"), is_required ? "permission" : "none");
  }
  EXPECT_EQ(reasons(postgres::activity, "57014"), "timeout");
  EXPECT_EQ(reasons(postgres::log, "55000"), "none") << "Aurora";
}

TEST_F(PostgresClusterTest, AnUnsupportedStatementIsNotRepeatedAndIsNoGap) {
  PostgresUnsupported unsupported;
  int refusals = 0;
  const auto exchange_with = [&](int process) {
    const auto statements = unsupported.filter(postgres::statements(150000, false));
    PostgresExchange exchange{
        .sent = now_, .sent_wall = {}, .pinged = now_, .greeted_by = process, .answers = {}};
    for (auto& table : standby_rows().tables())
      exchange.answers.push_back({std::move(table), now_ + 2ms, {}});
    if (statements[postgres::receiver].contains("pg_stat_wal_receiver")) {
      exchange.answers[postgres::receiver].table = fail(ErrorKind::rejected, "not supported", "0A000");
      ++refusals;
    }
    unsupported.update(exchange);
    return exchange;
  };
  auto standby = responding(1, standby_rows());
  for (int round = 0; round < 3; ++round) {
    standby.said = read_postgres(standby.member, exchange_with(1));
    ASSERT_TRUE(standby.said);
    EXPECT_TRUE(standby.said->hides("receiver") && standby.said->hidden.empty());
  }
  EXPECT_EQ(refusals, 1);
  const Facts facts = poll({responding(0, primary_rows()), standby});
  EXPECT_FALSE(facts.warnings.empty());
  for (const auto& warning : facts.warnings) EXPECT_EQ(warning.reason, GapReason::none) << warning.text;

  for (int round = 0; round < 3; ++round) exchange_with(2);
  EXPECT_EQ(refusals, 2);
}

TEST_F(PostgresClusterTest, WarnsAboutPartsThatCannotBeMonitored) {
  EXPECT_TRUE(poll({responding(0, primary_rows()), responding(1, standby_rows())}).warnings.empty())
      << "a healthy pair";
  auto blind = primary_rows();
  blind.role[postgres::RoleColumn::may_read_statistics] = "0";
  blind.role[postgres::RoleColumn::user] = "\"my-monitor\"";
  auto texts = warnings_of(poll({responding(0, blind)}), kFirst);
  ASSERT_EQ(texts.size(), 1u);
  EXPECT_TRUE(texts.front().contains("GRANT pg_monitor TO \"my-monitor\"")) << texts.front();

  auto outcome = responding(0, primary_rows());
  outcome.said->pooled = true;
  outcome.said->other_database = "template1";
  texts = warnings_of(poll({outcome}), kFirst);
  ASSERT_EQ(texts.size(), 2u);
  EXPECT_TRUE(texts[0].contains("pooler")) << texts[0];
  EXPECT_TRUE(texts[1].contains("template1")) << texts[1];

  auto many = primary_rows();
  for (std::size_t i = 0; i <= postgres::kMaxRows; ++i)
    many.slots.push_back({fmt::format("s{}", i), "1", "0", "1"});
  const Facts facts = poll({responding(0, many)});
  texts = warnings_of(facts, kFirst);
  ASSERT_EQ(texts.size(), 1u);
  EXPECT_TRUE(texts.front().contains("64 replication slots")) << texts.front();
  EXPECT_FALSE(reading_of(facts, "quorumwatch_postgres_slot_active", kFirst, "s64"));
}

TEST_F(PostgresClusterTest, AStandbyReportsItsSourceAndItsUnlistedReplicas) {
  auto relay = standby_rows(), last = standby_rows("0/3000080");
  relay.senders = {sender("walreceiver", "10.0.0.3", "streaming", "1"),
                   sender("reports", "10.0.9.9", "streaming", "1")};
  last.receiver = {{"streaming", "1", "10.0.0.2", "5432", "10", std::nullopt, "walreceiver", "0/3000100"}};
  const Facts facts = poll({responding(1, relay), responding(2, last)});
  EXPECT_EQ(replicas_in(facts), (std::set<std::string>{kSecond, kThird, "reports@10.0.9.9"}));
  const auto* position = position_of(facts, kThird, kThird);
  ASSERT_TRUE(position);
  EXPECT_EQ(position->source, kSecond);
  EXPECT_EQ(position->source_position, kSegment3 + 0x100);
}

TEST_F(PostgresClusterTest, ASlotStallsOnlyWithABacklogThatNothingExplains) {
  auto primary = primary_rows();
  primary.slots = {{"stuck", "1", "0", "128", "0/3000080", "1"},
                   {"unused", "0", "0", "128", "0/3000080", "0"},
                   {"idle", "0", "0", "128", "0/3000100", "1"},
                   {"archiver", "1", "0", "256", "0/3000000", "0"},
                   {"pg_1_sync_2_3", "0", "0", "128", "0/3000080", "1"}};
  primary.senders = {sender("pg_1_sync_2_3", "10.0.0.9", "startup", "")};
  primary.senders[0][postgres::SenderColumn::replayed].reset();
  Facts facts;
  const auto stalled = [&facts](const char* slot) {
    return reading_of(facts, "quorumwatch_postgres_slot_stalled_seconds", kFirst, slot);
  };
  for (int i = 0; i <= 90; ++i) facts = poll({responding(0, primary)});
  for (const auto* slot : {"stuck", "unused"}) EXPECT_EQ(stalled(slot), 90) << slot;
  for (const auto* slot : {"idle", "archiver", "pg_1_sync_2_3"}) EXPECT_EQ(stalled(slot), 0) << slot;

  primary.slots[0][postgres::SlotColumn::confirmed] = "0/3000090";
  facts = poll({responding(0, primary), unreachable(1)});
  EXPECT_EQ(stalled("stuck"), 0);
  EXPECT_FALSE(stalled("unused")) << "it may belong to the unreachable member";

  primary.senders.clear();
  for (int i = 0; i <= 90; ++i) facts = poll({responding(0, primary)});
  EXPECT_EQ(stalled("pg_1_sync_2_3"), 90) << "no table is being copied";
}

TEST_F(PostgresClusterTest, AFailingSubscriptionIsALinkThatStaysDownWhileItsWorkerRestarts) {
  const auto link = [this](const char* stopped) {
    auto primary = primary_rows();
    primary.subscriptions[postgres::SubscriptionColumn::stopped] = stopped;
    return poll({responding(0, primary)}).positions.at(0).link;
  };
  EXPECT_EQ(link(""), Link::unknown);
  for (const auto* stopped : {"orders", "", "orders", ""}) EXPECT_EQ(link(stopped), Link::down);
  EXPECT_EQ(link(""), Link::up);
}

TEST_F(PostgresClusterTest, ASynchronousStandbyMayStopOnlyIfANamedSpareHasCaughtUp) {
  const auto stop = [this](const std::string& member, const std::string& spare,
                           const std::string& replayed = "0/3000100",
                           PostgresManager manager = PostgresManager::none) {
    auto primary = primary_rows();
    primary.role[postgres::RoleColumn::synchronous_wanted] = "1";
    primary.role.insert(primary.role.end(), {"on", "60000"});
    const auto replied = std::to_string(now_.time_since_epoch().count());
    primary.senders = {sender("b", "10.0.0.2", "streaming", replied),
                       sender("c", "10.0.0.3", "streaming", replied)};
    primary.senders[0].emplace_back("sync");
    primary.senders[1].emplace_back(spare);
    const std::vector outcomes{responding(0, primary), responding(1, standby_rows()),
                               responding(2, standby_rows(replayed))};
    auto facts = poll(outcomes);
    add_postgres_requirements(*outcomes[0].said, cluster_.streams_of(kFirst), outcomes, manager, facts);
    return answer_for_stop(facts, {member});
  };
  EXPECT_THAT(stop(kFirst, "potential"), ::testing::StartsWith("no: writes would fail"));
  EXPECT_THAT(stop(kSecond, "async"), ::testing::StartsWith("no: commits would hang"));
  EXPECT_THAT(stop(kThird, "async"), ::testing::StartsWith("yes"));
  EXPECT_THAT(stop(kSecond, "potential"), ::testing::MatchesRegex("yes: .*pause for up to 1m.*"));
  EXPECT_THAT(stop(kSecond, "potential", "0/3000000"), ::testing::StartsWith("no"));
  EXPECT_THAT(stop(kThird, "async", "0/3000100", PostgresManager::patroni), ::testing::StartsWith("unknown"));
  EXPECT_THAT(stop(kThird, "async", "0/3000100", PostgresManager::spilo), ::testing::StartsWith("yes"));
}

std::string detail_in(const Facts& facts, const MetricFamily& family) {
  const auto found = std::ranges::find(facts.readings, &family, &Reading::family);
  return found == facts.readings.end() ? "absent" : found->detail;
}

TEST_F(PostgresClusterTest, AnInvalidatedSlotHasTheServersReasonAndNoSize) {
  auto primary = primary_rows();
  primary.slots = {{"spare", "0", "1", "663748608", "0/1000000", "0", "idle_timeout"}};
  auto facts = poll({responding(0, primary)});
  EXPECT_EQ(detail_in(facts, kPostgresSlotLost),
            "it was inactive for longer than idle_replication_slot_timeout (idle_timeout)");
  EXPECT_EQ(detail_in(facts, kPostgresSlotRetained), "absent");
  primary.slots[0][postgres::SlotColumn::reason] = "a_future_reason";
  EXPECT_EQ(detail_in(poll({responding(0, primary)}), kPostgresSlotLost), "a_future_reason");
}

TEST_F(PostgresClusterTest, AStandbysSlotIsACopyWhileItFollowsTheSlotOfThePrimary) {
  using Column = postgres::SlotColumn;
  auto primary = primary_rows(), standby = standby_rows();
  standby.slots = {{"cdc", "0", "0", "20000000", "0/1000000", "1"}};
  const auto is_copy = [&](const PostgresOutcome& of_primary) {
    return !detail_in(poll({responding(1, standby), of_primary}), kPostgresSlotActive).empty();
  };
  EXPECT_FALSE(is_copy(responding(0, primary)));
  primary.slots = {{"cdc", "1", "0", "10000000", "0/1000000", "1"}};
  EXPECT_TRUE(is_copy(responding(0, primary)));
  EXPECT_TRUE(is_copy(unreachable(0)));

  standby.slots[0][Column::active] = "1";
  EXPECT_FALSE(is_copy(responding(0, primary))) << "it has a consumer of its own";
  standby.slots = {{"cdc", "0", "0", "2000000000", "0/1000000", "1"}};
  EXPECT_FALSE(is_copy(responding(0, primary))) << "nothing advances it";

  standby.slots[0][Column::lost] = "1";
  const auto facts = poll({responding(1, standby), responding(0, primary)});
  EXPECT_FALSE(reading_of(facts, "quorumwatch_postgres_slot_lost", kSecond, "cdc"));
  EXPECT_THAT(warnings_of(facts, kSecond),
              ::testing::Contains(::testing::HasSubstr("copy of slot cdc is invalid")));
}

TEST_F(PostgresClusterTest, AStandbysInvalidCopyOfASlotIsOnlyAHint) {
  auto standby = standby_rows();
  standby.slots = {{"cdc", std::nullopt, "1", std::nullopt, "0/1000000", "1", "wal_removed"}};
  const auto facts = poll({responding(1, standby)});
  EXPECT_EQ(detail_in(facts, kPostgresSlotLost), "absent");
  EXPECT_THAT(warnings_of(facts, kSecond),
              ::testing::Contains(::testing::HasSubstr("copy of slot cdc is invalid")));
}

TEST_F(PostgresClusterTest, AFailoverSlotNamesTheStandbyThatItWaitsFor) {
  const auto reason = [this](const char* waits, const PostgresTable& standby_slots) {
    auto primary = primary_rows();
    primary.slots = {{"reports", "1", "0", "128", "0/3000080", "1", std::nullopt, "m3", waits}};
    primary.slots.insert(primary.slots.end(), standby_slots.begin(), standby_slots.end());
    return detail_in(poll({responding(0, primary)}), kPostgresSlotStalled);
  };
  const auto m3 = [](const char* active, const char* position) {
    return PostgresTable{{"m3", active, "0", "0", position, "0"}};
  };
  EXPECT_EQ(reason("0", {}), "") << "the sender was not seen waiting";
  EXPECT_EQ(reason("1", m3("1", "0/3000080")), "") << "every change waits for a moment";
  EXPECT_EQ(reason("1", m3("1", "0/3000090")), "");
  EXPECT_THAT(reason("1", m3("1", "0/3000090")), ::testing::EndsWith("and is not advancing"));
  EXPECT_THAT(reason("0", m3("0", "0/3000090")), ::testing::EndsWith("and is inactive"));
  EXPECT_EQ(reason("1", {}),
            "its sender waits for slot m3, which is in synchronized_standby_slots and does not exist");
  EXPECT_EQ(reason("0", m3("1", "0/3000100")), "");
}

TEST_F(PostgresClusterTest, AStandbyThatAFailoverSlotNeedsMayNotStop) {
  const auto stop = [this](const std::string& member, const char* setting,
                           PostgresManager manager = PostgresManager::none) {
    auto primary = primary_rows();
    primary.slots = {{"reports", "1", "0", "0", "0/3000100", "1", std::nullopt, setting}};
    primary.senders = {sender("b", "10.0.0.2", "streaming", "1"), sender("c", "10.0.0.3", "streaming", "1")};
    primary.senders[0][postgres::SenderColumn::slot] = "m2";
    primary.senders[1][postgres::SenderColumn::slot] = "m3";
    const std::vector outcomes{responding(0, primary), responding(1, standby_rows()),
                               responding(2, standby_rows())};
    auto facts = poll(outcomes);
    add_postgres_requirements(*outcomes[0].said, cluster_.streams_of(kFirst), outcomes, manager, facts);
    add_failover_slot_requirements(*outcomes[0].said, cluster_.streams_of(kFirst), manager, facts);
    return answer_for_stop(facts, {member});
  };
  EXPECT_THAT(stop(kThird, "m2,m3"),
              ::testing::MatchesRegex("no: .*from slot reports would stop.*remove m3 .*"));
  EXPECT_THAT(stop(kThird, "m3", PostgresManager::other), ::testing::StartsWith("unknown"));
  EXPECT_EQ(stop(kThird, "m2"), "yes: no known obstacle");
  EXPECT_EQ(stop(kThird, ""), "yes: no known obstacle");
  EXPECT_THAT(stop(kThird, "elsewhere"), ::testing::MatchesRegex("yes: .*needs slot elsewhere.*"));
}

class PostgresSubscriptionTest : public PostgresClusterTest {
 protected:
  /// Polls `seconds` times. `state`: whether the subscription is enabled, has disable_on_error, and is
  /// copying.
  std::string after(int seconds, std::string_view state, int apply_errors, int copy_errors) {
    auto primary = primary_rows();
    primary.subscription_errors = {
        fmt::format("16393 {} {} {} new orders", state, apply_errors, copy_errors)};
    Facts facts;
    for (int i = 0; i < seconds; ++i) facts = poll({responding(0, primary)});
    const bool is_down = facts.positions.at(0).link == Link::down;
    return is_down ? detail_in(facts, kPostgresSubscriptionStopped) : "works";
  }
};

TEST_F(PostgresSubscriptionTest, ACopyThatKeepsFailingIsReportedUntilItsErrorsEnd) {
  EXPECT_EQ(after(5, "1 0 0", 0, 20), "works");
  EXPECT_EQ(after(5, "1 0 0", 0, 21), "works");
  EXPECT_EQ(after(20, "1 0 0", 0, 22),
            "subscription new orders keeps failing to copy a table; see the server log");
  EXPECT_EQ(after(2, "1 0 1", 0, 22), "works");
}

TEST_F(PostgresSubscriptionTest, ALongCopyThatFailsAtItsEndIsReportedBetweenItsErrors) {
  for (const int errors : {1, 2}) EXPECT_EQ(after(600, "1 0 1", 0, errors), "works");
  EXPECT_THAT(after(600, "1 0 1", 0, 3), ::testing::HasSubstr("keeps failing to copy"));
  EXPECT_EQ(after(185, "1 0 0", 0, 3), "works");
}

TEST_F(PostgresSubscriptionTest, OnlyRepeatedErrorsOfARunningWorkerAreAFailure) {
  for (const int errors : {1, 2, 3, 4}) EXPECT_EQ(after(200, "1 0 0", errors, 0), "works");
  for (const int errors : {5, 6}) EXPECT_EQ(after(60, "1 0 0", errors, 0), "works");
  EXPECT_THAT(after(60, "1 0 0", 7, 0), ::testing::HasSubstr("keeps failing to apply changes"));
}

TEST_F(PostgresSubscriptionTest, OnlyASubscriptionThatAnErrorHasDisabledIsReported) {
  EXPECT_THAT(after(1, "0 1 0", 1, 0), ::testing::HasSubstr("is disabled after an error"));
  EXPECT_EQ(after(5, "1 1 0", 1, 0), "works");
  EXPECT_EQ(after(5, "0 1 0", 1, 0), "works") << "it was disabled on purpose";
  EXPECT_EQ(after(1, "1 1 0", 2, 0), "works");
  EXPECT_THAT(after(900, "0 1 0", 2, 0), ::testing::HasSubstr("is disabled after an error"));
  EXPECT_EQ(after(1, "0 0 0", 2, 0), "works");
}

}  // namespace
}  // namespace qw::probes
