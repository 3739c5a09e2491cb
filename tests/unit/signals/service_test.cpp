#include "probes/signals/service/service.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {
namespace {

class ServiceSignal : public ::testing::Test {
 protected:
  static constexpr auto kRead = Operation::read;
  static constexpr auto kWrite = Operation::write;

  /// Starts the next round, 5 s after the last. The members that are not named are unreachable.
  void next_round(const std::vector<std::string>& responding = {"a", "b", "c"}) {
    now_ += std::chrono::seconds(5);
    facts_ = {};
    facts_.traits.failover_time = failover_;
    for (const auto* member : {"a", "b", "c"}) {
      if (std::ranges::find(responding, member) == responding.end()) {
        facts_.unanswered.push_back({.member = member, .asked = times(), .error = {ErrorKind::timeout, ""}});
        continue;
      }
      facts_.responded.push_back({member});
      facts_.round_trips.emplace_back().asked = times();
    }
  }
  RequestTimes times() const { return {now_, now_ + std::chrono::milliseconds(10)}; }
  ServiceResult& add(const std::string& member, Operation operation, ServiceOutcome outcome) {
    return facts_.service.emplace_back(ServiceResult{
        .member = member, .asked = times(), .operation = operation, .outcome = outcome, .reason = "why"});
  }
  void evaluate() {
    service_.observe(facts_);
    Samples out("system", "target");
    service_.report(out);
    for (const auto& reading : service_.readings()) {
      std::vector<Samples::Label> labels;
      for (const auto& [name, value] : reading.labels) labels.push_back({name, value});
      out.add(*reading.family, reading.value, labels);
    }
    samples_ = out.take();
  }
  std::optional<double> value(const MetricFamily& family, std::string_view label = "member",
                              std::string_view wanted = "") const {
    for (const auto& [series, number] : samples_) {
      if (series->family->name == family.name && series->labels.get(label) == wanted) return number;
    }
    return std::nullopt;
  }
  std::optional<double> up(std::string_view member) const { return value(kServiceUp, "member", member); }
  bool pages() const { return value(kServiceOutage) > value(kServiceOutageLimit); }
  /// The number of the first round that pages, or 0.
  template <class Fill>
  int rounds_until_page(Fill fill) {
    for (int round = 1; round <= 30; ++round) {
      next_round();
      fill(round);
      evaluate();
      if (pages()) return round;
    }
    return 0;
  }
  void add_waiting(std::uint64_t waiting, const std::string& progress) {
    facts_.pending_work.push_back({.member = "a",
                                   .asked = times(),
                                   .essential = true,
                                   .what = "commits wait",
                                   .waiting = waiting,
                                   .progress = progress});
  }

  std::optional<Nanoseconds> failover_ = std::chrono::seconds(30);
  SteadyTime now_{std::chrono::hours(1)};
  Facts facts_;
  Service service_;
  std::vector<Sample> samples_;
};

TEST_F(ServiceSignal, ReportsNothingWithoutEvidence) {
  next_round();
  add("", kWrite, ServiceOutcome::skipped);
  evaluate();
  EXPECT_TRUE(samples_.empty());
}

TEST_F(ServiceSignal, APrimaryThatRefusesDoesNotWaitForAFailover) {
  EXPECT_EQ(rounds_until_page([&](int) { add("a", kWrite, ServiceOutcome::refused).essential = true; }), 3);
  EXPECT_EQ(up("a"), 0);
  EXPECT_EQ(value(kServiceFailure, "reason", "why"), 1);
}

TEST_F(ServiceSignal, APrimaryThatHangsGetsTheFailoverTime) {
  EXPECT_EQ(rounds_until_page([&](int) { add("a", kWrite, ServiceOutcome::unavailable).essential = true; }),
            9);
}

TEST_F(ServiceSignal, ACheckThatSpansAPauseOfTheDaemonIsNoOutageOfThatLength) {
  const auto sent = now_ - std::chrono::minutes(6);
  EXPECT_EQ(rounds_until_page([&](int) {
              auto& check = add("", kWrite, ServiceOutcome::unavailable);
              check.asked.sent = sent;
              check.essential = true;
            }),
            8);
}

TEST_F(ServiceSignal, ASuccessEndsTheOutage) {
  EXPECT_EQ(
      rounds_until_page([&](int round) {
        add("a", kWrite, round % 3 == 0 ? ServiceOutcome::succeeded : ServiceOutcome::refused).essential =
            true;
      }),
      0);
  EXPECT_EQ(up("a"), 1);
  EXPECT_EQ(value(kServiceDuration, "member", "a"), 0.01);
}

TEST_F(ServiceSignal, ASuccessfulCheckDoesNotOverruleTheServersStatement) {
  EXPECT_EQ(rounds_until_page([&](int) {
              add("a", kWrite, ServiceOutcome::succeeded);
              auto& statement = add("a", kWrite, ServiceOutcome::refused);
              statement.reported = statement.essential = true;
            }),
            3);
}

TEST_F(ServiceSignal, AStatementEndsWhenTheMemberStopsMakingIt) {
  EXPECT_EQ(rounds_until_page([&](int round) {
              if (round % 3 == 0) return;
              auto& statement = add("a", kWrite, ServiceOutcome::refused);
              statement.reported = statement.essential = true;
            }),
            0);
  EXPECT_EQ(up("a"), std::nullopt);
}

TEST_F(ServiceSignal, ASpareMemberIsNoOutage) {
  EXPECT_EQ(rounds_until_page([&](int round) {
              if (round == 1) add("a", kRead, ServiceOutcome::succeeded);
              add("b", kRead, ServiceOutcome::refused);
              add("c", kWrite, ServiceOutcome::refused).reported = true;
            }),
            0);
  EXPECT_EQ(up("a"), 1);
  EXPECT_EQ(up("b"), 0);
  EXPECT_EQ(up("c"), 0);
}

TEST_F(ServiceSignal, FailedReadsOnAMajorityAreAnOutage) {
  EXPECT_EQ(rounds_until_page([&](int round) {
              add("a", kRead, ServiceOutcome::succeeded);
              add("b", kRead, ServiceOutcome::refused);
              add("c", kRead, round < 10 ? ServiceOutcome::succeeded : ServiceOutcome::refused);
            }),
            12);
}

TEST_F(ServiceSignal, AMemberOnTheOwnHostDoesNotHideABlockOfAllOthers) {
  const auto pages_if = [this](const std::string& own_host, const std::vector<std::string>& refusing,
                               bool blocked) {
    service_ = Service();
    return rounds_until_page([&](int) {
             facts_.traits.own_host = own_host;
             for (auto& response : facts_.responded) {
               response.member += ":2379";
               add(response.member, kRead, ServiceOutcome::succeeded);
             }
             for (const auto& host : refusing) {
               auto& result = add(host + ":2379", kRead, ServiceOutcome::refused);
               result.reported = true;
               result.blocked = blocked;
             }
           }) > 0;
  };
  EXPECT_TRUE(pages_if("a", {"b", "c"}, /*blocked=*/true));
  EXPECT_FALSE(pages_if("", {"b", "c"}, /*blocked=*/true)) << "a accepts connections from another host";
  EXPECT_FALSE(pages_if("a", {"b"}, /*blocked=*/true));
  EXPECT_FALSE(pages_if("a", {"b", "c"}, /*blocked=*/false))
      << "a connection limit applies to local clients too";
}

TEST_F(ServiceSignal, AServerWithNoConnectionForTheProbeIsAnOutageIfItIsFollowed) {
  const auto pages_for = [&](std::string_view code, const std::string& followed) {
    for (int round = 0; round < 3; ++round) {
      next_round({"b", "c"});
      facts_.unanswered.front().error = Error(ErrorKind::rejected, "too many connections", code);
      facts_.claims.emplace_back().follows = followed;
      evaluate();
    }
    return pages();
  };
  EXPECT_FALSE(pages_for("1226", "a")) << "the limit of the account";
  EXPECT_FALSE(pages_for("1040", "b"));
  EXPECT_EQ(up("a"), 0);
  EXPECT_TRUE(pages_for("1040", "a"));
}

TEST_F(ServiceSignal, APrimaryThatCannotStartASessionOnAFullDiskIsAnOutage) {
  const auto pages_for = [&](std::string_view code) {
    for (int round = 0; round < 3; ++round) {
      next_round({"b", "c"});
      facts_.unanswered.front().error = Error(ErrorKind::rejected, "no session", code).at(ErrorStep::login);
      facts_.claims.emplace_back().follows = "a";
      evaluate();
    }
    return pages();
  };
  EXPECT_FALSE(pages_for("XX000")) << "poolers use it for a wrong user name";
  EXPECT_TRUE(pages_for("53100"));
}

TEST_F(ServiceSignal, AllMembersFailingIsAnOutageFromTheLastOneOn) {
  EXPECT_EQ(rounds_until_page([&](int round) {
              add("a", kRead, ServiceOutcome::refused).reported = true;
              add("b", kRead, ServiceOutcome::refused).reported = true;
              add("c", kRead, round < 10 ? ServiceOutcome::succeeded : ServiceOutcome::refused);
            }),
            12);
}

TEST_F(ServiceSignal, AFailingMinorityIsNoOutageWhileTheOthersAreUnreachable) {
  for (int round = 0; round < 10; ++round) {
    next_round({"a"});
    add("a", kRead, ServiceOutcome::refused);
    evaluate();
    EXPECT_EQ(value(kServiceOutage), std::nullopt);
  }
}

TEST_F(ServiceSignal, TheTimeOfARestartDoesNotCount) {
  for (int round = 0; round < 8; ++round) {
    const bool is_down = round != 0 && round != 7;
    is_down ? next_round({"b", "c"}) : next_round();
    if (!is_down) add("a", kRead, ServiceOutcome::refused).essential = true;
    evaluate();
    EXPECT_FALSE(pages()) << round;
    EXPECT_EQ(up("a"), is_down ? std::nullopt : std::optional(0.0));
  }
}

TEST_F(ServiceSignal, APrimaryThatAlternatesBetweenCrashingAndRefusingPages) {
  for (int round = 0; round < 7; ++round) {
    round % 2 == 1 ? next_round({"b", "c"}) : next_round();
    if (round % 2 == 0) add("a", kWrite, ServiceOutcome::refused).essential = true;
    evaluate();
  }
  EXPECT_TRUE(pages());
}

TEST_F(ServiceSignal, AReadStaysVerifiedOnlyWhileTheMemberResponds) {
  next_round();
  add("a", kRead, ServiceOutcome::succeeded);
  add("b", kWrite, ServiceOutcome::succeeded);
  evaluate();
  next_round();
  evaluate();
  EXPECT_EQ(up("a"), 1);
  EXPECT_EQ(up("b"), std::nullopt);
  next_round({"b", "c"});
  evaluate();
  EXPECT_EQ(up("a"), std::nullopt);
}

TEST_F(ServiceSignal, WaitingWorkPagesOnlyIfNoneCompletes) {
  failover_.reset();
  EXPECT_EQ(rounds_until_page([&](int round) { add_waiting(50, std::to_string(round)); }), 0);
  EXPECT_EQ(rounds_until_page([&](int) { add_waiting(0, "idle"); }), 0);
  EXPECT_EQ(rounds_until_page([&](int) { add_waiting(1, "idle"); }), 6);
  EXPECT_EQ(value(kServiceFailure, "reason", "commits wait, and none completes"), 1);
}

TEST_F(ServiceSignal, AStallOfTwoRoundsIsAFailureThatTheVerdictCanAddUp) {
  failover_.reset();
  for (int freeze = 0; freeze < 3; ++freeze) {
    for (const bool is_known_to_stand_still : {false, true}) {
      next_round();
      add_waiting(1, std::to_string(freeze));
      evaluate();
      EXPECT_EQ(value(kServiceOutage).has_value(), is_known_to_stand_still);
      EXPECT_FALSE(pages());
    }
    next_round();
    evaluate();
    EXPECT_FALSE(value(kServiceOutage));
  }
}

TEST_F(ServiceSignal, AClusterThatIsDownPagesOnlyWithTheWriteCheckAndAWorkingNetwork) {
  const auto all_fail = [this](ErrorKind kind, ErrorStep step) {
    return rounds_until_page([&](int) {
      next_round({});
      for (auto& member : facts_.unanswered) member.error = Error(kind, "failed").at(step);
    });
  };
  failover_ = Nanoseconds{};
  EXPECT_EQ(all_fail(ErrorKind::refused, ErrorStep::connect), 0);
  next_round();
  add("a", kWrite, ServiceOutcome::succeeded);
  evaluate();
  EXPECT_EQ(all_fail(ErrorKind::timeout, ErrorStep::connect), 0);
  EXPECT_EQ(all_fail(ErrorKind::rejected, ErrorStep::login), 0);
  EXPECT_EQ(all_fail(ErrorKind::refused, ErrorStep::connect), 2);
  next_round();
  add("a", kWrite, ServiceOutcome::succeeded);
  evaluate();
  EXPECT_EQ(all_fail(ErrorKind::timeout, ErrorStep::request), 2) << "the earlier outage does not count";
}

TEST_F(ServiceSignal, AFencedLeaderThatStaysGetsOnlyTheElectionTimeout) {
  failover_ = std::chrono::seconds(40);
  next_round();
  facts_.traits.fencing = Fencing::fenced;
  facts_.traits.election_timeout = std::chrono::seconds(10);
  add("a", kWrite, ServiceOutcome::unavailable).essential = true;
  evaluate();
  EXPECT_EQ(value(kServiceOutageLimit), 18);
}

TEST_F(ServiceSignal, ADiskFaultLastsWhileTheMemberReportsIt) {
  next_round();
  add("a", kWrite, ServiceOutcome::refused).disk = DiskFault::full;
  add("a", kWrite, ServiceOutcome::unavailable);
  add("b", kWrite, ServiceOutcome::refused);
  evaluate();
  EXPECT_EQ(value(kMemberDiskFault, "member", "a"), 1);
  EXPECT_EQ(value(kMemberDiskFault, "kind", "full"), 1);
  EXPECT_FALSE(value(kMemberDiskFault, "member", "b"));
  next_round();
  add("a", kWrite, ServiceOutcome::refused);
  evaluate();
  EXPECT_FALSE(value(kMemberDiskFault, "member", "a"));
}

TEST_F(ServiceSignal, ADiskThatFailsReadsAndWritesIsOneSeries) {
  next_round();
  for (const auto operation : {kRead, kWrite})
    add("a", operation, ServiceOutcome::refused).disk = DiskFault::failed;
  service_.observe(facts_);
  EXPECT_EQ(std::ranges::count(service_.readings(), &kMemberDiskFault, &Reading::family), 1);
}

TEST_F(ServiceSignal, ADiskErrorOfTheWholeClusterNamesNoDisk) {
  next_round();
  add("", kWrite, ServiceOutcome::refused).disk = DiskFault::full;
  evaluate();
  EXPECT_FALSE(value(kMemberDiskFault, "kind", "full"));
}

TEST_F(ServiceSignal, OnlyWorkThatWaitsForTheDiskIsAStalledDisk) {
  ASSERT_GT(rounds_until_page([&](int) { add_waiting(1, "7"); }), 0);
  EXPECT_FALSE(value(kMemberDiskFault, "member", "a"));
  next_round();
  add_waiting(1, "7");
  facts_.pending_work.back().on_disk = true;
  evaluate();
  EXPECT_EQ(value(kMemberDiskFault, "kind", "stalled"), 1);
}

TEST_F(ServiceSignal, RefusalsEndOnlyWhenAWriteCompletes) {
  const auto observed_after = [this](int rounds, std::uint64_t refusals, std::uint64_t completed) {
    for (int round = 0; round < rounds; ++round) {
      const auto total = facts_.write_counts.empty() ? 0 : facts_.write_counts.front().refused;
      next_round();
      facts_.write_counts.push_back({.member = "a",
                                     .asked = times(),
                                     .essential = true,
                                     .what = "x",
                                     .refused = total + refusals,
                                     .completed = completed});
      evaluate();
    }
    return service_.evidence().at(0).observed;
  };
  EXPECT_EQ(observed_after(1, 0, 6), Observed::nothing);
  EXPECT_EQ(observed_after(1, 0, 7), Observed::service);
  EXPECT_EQ(observed_after(6, 5, 7), Observed::harm);
  EXPECT_EQ(observed_after(20, 0, 7), Observed::nothing);
  EXPECT_EQ(observed_after(3, 0, 8), Observed::service);
}

TEST_F(ServiceSignal, AServerCanStateThatABlockIsGone) {
  for (const bool is_unblocked : {true, false}) {
    next_round();
    add_waiting(0, "7");
    facts_.pending_work.back().needs_progress = true;
    facts_.pending_work.back().is_unblocked = is_unblocked;
    evaluate();
    EXPECT_EQ(service_.evidence().at(0).observed, is_unblocked ? Observed::service : Observed::nothing);
  }
}

}  // namespace
}  // namespace qw::signals
