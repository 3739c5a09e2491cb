#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <string>
#include <vector>

#include "probes/common/service/client_port_check.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/common/service/periodic_evidence.hpp"
#include "probes/common/service/read_check.hpp"
#include "probes/common/service/remembered_histories.hpp"
#include "probes/common/service/write_check.hpp"
#include "tests/support/cpp/patience.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::probes {
namespace {

class ServiceChecks : public ::testing::Test {
 protected:
  /// Deadlines are real timers, so this clock only runs ahead of the real one.
  struct AdvancingClock final : Clock {
    SteadyTime steady() const override { return SystemClock().steady() + ahead; }
    WallTime wall() const override { return SystemClock().wall() + ahead; }
    Nanoseconds ahead{};
  };

  ProbeContext context() {
    return {
        .net = net_, .clock = clock_, .storage = scratch_.path(""), .target = {.system = "x", .name = "t"}};
  }
  void run(Task<void> task) {
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("test", std::move(task));
    run_until([&tasks] { return tasks.size() == 0; });
  }
  void run_until(const std::function<bool()>& done) {
    while (!done()) {
      io_.restart();
      io_.run_one();
    }
  }
  Task<CheckResult> request(std::string member, SteadyTime deadline) {
    requests_.push_back(member);
    if (member == hanging_) {
      const bool timed_out = co_await async::sleep_until(deadline);
      cancelled_ = !timed_out;
    }
    co_return member == failing_ ? failure_ : CheckResult::succeeded();
  }
  auto requester() { return std::bind_front(&ServiceChecks::request, this); }

  Facts read(ReadCheck& check, Nanoseconds budget = qw::test::kNoHang) {
    requests_.clear();
    Facts facts;
    run(check.run({{"a", true}, {"b"}}, requester(), facts, clock_.steady() + budget));
    return facts;
  }
  Task<CheckResult> request_over(int connection, std::string member, SteadyTime deadline) {
    if (connection == dead_connection_) cancelled_ = !co_await async::sleep_until(deadline);
    if (connection == dead_connection_ || connection == broken_connection_) co_return failure_;
    co_return co_await request(std::move(member), deadline);
  }
  /// A round in which these members claim to lead. A hanging write is not waited for.
  Facts write(WriteCheck check, const std::vector<std::string>& leaders, WriteRoute route = {}) {
    Facts facts;
    facts.responded.push_back({"a"});
    facts.processes.push_back({.member = "a", .run = process_});
    for (const auto& leader : leaders) {
      facts.claims.emplace_back().member = leader;
      facts.claims.back().claim = Claim::leader;
    }
    const WriteCheck::Connect connect = [this](const std::string& member) -> WriteCheck::Write {
      return std::bind_front(&ServiceChecks::request_over, this, ++connections_, member);
    };
    const auto deadline = hanging_.empty() ? clock_.steady() + qw::test::kNoHang : SteadyTime();
    run(check.run(std::move(route), connect, facts, deadline));
    return facts;
  }
  ServiceOutcome outcome_of(const WriteCheck& check) { return write(check, {"a"}).service.at(0).outcome; }
  /// Leaves a write outstanding on a connection that has worked before.
  void lose_connection(const WriteCheck& check) {
    write(check, {"a"});
    dead_connection_ = connections_;
    hanging_ = "a";
    write(check, {"a"});
    hanging_.clear();
  }

  struct HistorySource final : Probe {
    explicit HistorySource(const std::vector<DataHistory>* its_histories) : histories(its_histories) {}
    Task<Result<Facts>> ask(Question /*question*/, SteadyTime /*deadline*/) override {
      Facts facts;
      facts.responded.push_back({"a"});
      facts.histories = *histories;
      facts.processes = {process};
      co_return facts;
    }
    const std::vector<DataHistory>* histories;
    MemberProcess process;
  };
  static Task<void> poll(Probe* probe, Facts* into) {
    auto facts = co_await probe->ask(Question(), SteadyTime());
    *into = std::move(*facts);
  }
  /// One round of a daemon that has just started, so everything comes from the file.
  std::vector<ReplacedHistory> replaced_after(const std::vector<DataHistory>& histories) {
    const auto probe = with_remembered_histories(std::make_unique<HistorySource>(&histories), context());
    Facts facts;
    run(poll(probe.get(), &facts));
    return facts.replaced_histories;
  }

  journal::Scratch scratch_;
  asio::io_context io_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  AdvancingClock clock_;
  std::vector<std::string> requests_;
  std::string hanging_, failing_;
  CheckResult failure_ = CheckResult::unavailable("no leader");
  bool cancelled_ = false;
  int connections_ = 0, dead_connection_ = 0, broken_connection_ = 0;
  std::string process_ = "first";
};

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST_F(ServiceChecks, ReadsRarelyWhileAllMembersServe) {
  ReadCheck check(clock_, true);
  const auto facts = read(check);
  ASSERT_EQ(facts.service.size(), 2U);
  EXPECT_EQ(facts.service[0].outcome, ServiceOutcome::succeeded);
  EXPECT_TRUE(facts.service[0].essential);
  EXPECT_THAT(read(check).service, IsEmpty());
  clock_.ahead = std::chrono::seconds(15);
  EXPECT_EQ(read(check).service.size(), 2U);
}

TEST_F(ServiceChecks, ReadsFromAllMembersInEachRoundWhileOneFails) {
  ReadCheck check(clock_, true);
  failing_ = "b";
  read(check);
  EXPECT_EQ(read(check).service.at(1).reason, "no leader");
  EXPECT_THAT(requests_, ElementsAre("a", "b"));
}

TEST_F(ServiceChecks, RepeatsWhyAReadIsSkippedWithoutARequestOrAWarning) {
  ReadCheck check(clock_, true);
  failing_ = "b";
  failure_ = CheckResult::impossible(GapReason::permission, "denied");
  EXPECT_THAT(read(check).warnings, IsEmpty());
  EXPECT_EQ(read(check).service.at(0).reason, "denied");
  EXPECT_THAT(requests_, IsEmpty());
}

TEST_F(ServiceChecks, AReadWithoutTimeIsNoFailure) {
  ReadCheck check(clock_, true);
  failing_ = "b";
  EXPECT_EQ(read(check, std::chrono::milliseconds(5)).service.at(1).outcome, ServiceOutcome::skipped);
}

TEST_F(ServiceChecks, DisabledChecksSendNothingAndSaySo) {
  ReadCheck reads(clock_, false);
  EXPECT_EQ(read(reads).service.at(0).reason, "read_check is false");
  EXPECT_EQ(write(WriteCheck(context(), false), {"a"}).service.at(0).reason, "write_check is not enabled");
  EXPECT_THAT(requests_, IsEmpty());
}

TEST_F(ServiceChecks, AWriteThatIsNotSetUpIsAGapAndNoOutage) {
  failing_ = "a";
  failure_ = CheckResult::impossible(GapReason::missing, "create the table");
  const auto facts = write(WriteCheck(context(), true), {"a"});
  EXPECT_EQ(facts.service.at(0).outcome, ServiceOutcome::skipped);
  EXPECT_EQ(facts.warnings.at(0).part, "write_check");
}

TEST_F(ServiceChecks, OneWriteIsOutstandingUntilLeadershipIsInDoubt) {
  auto with_memory = context();
  with_memory.memory = ProbeMemory::for_new_target();
  const WriteCheck check(with_memory, true);
  hanging_ = "a";
  write(check, {"a"});
  clock_.ahead = std::chrono::seconds(30);
  // The probe that replaces this one continues with the same write.
  const auto result = write(WriteCheck(with_memory, true), {"a"}).service.at(0);
  EXPECT_EQ(result.outcome, ServiceOutcome::unavailable);
  EXPECT_TRUE(result.essential);
  EXPECT_GE(result.asked.received - result.asked.sent, std::chrono::seconds(30));
  EXPECT_THAT(requests_, ElementsAre("a"));

  EXPECT_EQ(write(check, {}).service.at(0).outcome, ServiceOutcome::skipped);
  run_until([this] { return cancelled_; });
  hanging_.clear();
  EXPECT_EQ(write(check, {"b"}).service.at(0).outcome, ServiceOutcome::succeeded);
}

TEST_F(ServiceChecks, OnlyAFailedRequestCountsAgainstTheServer) {
  const Error timeout(ErrorKind::timeout, "late");
  EXPECT_EQ(CheckResult::from(timeout.at(ErrorStep::request)).outcome, ServiceOutcome::unavailable);
  EXPECT_EQ(CheckResult::from(timeout.at(ErrorStep::connect)).gap, GapReason::timeout);
  EXPECT_EQ(CheckResult::from(Error(ErrorKind::rejected, "denied")).gap, GapReason::permission);
}

TEST_F(ServiceChecks, ANewIdentityIsRememberedForHalfAnHour) {
  const DataHistory first{.member = "a", .scope = "a scope", .identity = "x, 1"};
  const DataHistory second{.member = "b", .scope = "a scope", .identity = "y"};
  EXPECT_THAT(replaced_after({first}), IsEmpty());
  EXPECT_THAT(replaced_after({}), IsEmpty());
  EXPECT_THAT(replaced_after({second, first}), IsEmpty());
  EXPECT_EQ(replaced_after({second}).at(0).identity, "x, 1");
  clock_.ahead = std::chrono::minutes(29);
  EXPECT_EQ(replaced_after({second}).at(0).scope, "a scope");
  clock_.ahead = std::chrono::minutes(31);
  EXPECT_THAT(replaced_after({second}), IsEmpty());
}

TEST_F(ServiceChecks, TheReturnOfTheOriginalClusterEndsTheReset) {
  replaced_after({{.member = "a", .identity = "x"}});
  EXPECT_EQ(replaced_after({{.member = "a", .identity = "y"}}).size(), 1U);
  EXPECT_THAT(replaced_after({{.member = "a", .identity = "x"}}), IsEmpty());
}

TEST_F(ServiceChecks, ALostLogStaysReportedWhenTheNewLogHasGrown) {
  for (const std::uint64_t position : {10U, 1000U, 900U})
    EXPECT_THAT(replaced_after({{.member = "a", .position = position}}), IsEmpty());
  EXPECT_EQ(replaced_after({{.member = "a", .position = 8}}).at(0).position, 1000U);
  EXPECT_EQ(replaced_after({{.member = "a", .position = 5000}}).size(), 1U);
}

TEST_F(ServiceChecks, AResetFromTheFutureEnds) {
  clock_.ahead = std::chrono::days(1000);
  replaced_after({{.member = "a", .identity = "x"}});
  EXPECT_EQ(replaced_after({{.member = "a", .identity = "y"}}).size(), 1U);
  clock_.ahead = {};
  EXPECT_THAT(replaced_after({{.member = "a", .identity = "y"}}), IsEmpty());
}

TEST_F(ServiceChecks, AHistoryFromLongAgoIsNoEvidence) {
  replaced_after({{.member = "a", .identity = "x"}});
  clock_.ahead = std::chrono::hours(25);
  EXPECT_THAT(replaced_after({{.member = "a", .identity = "y"}}), IsEmpty());
}

TEST_F(ServiceChecks, ADeniedWriteIsRepeatedOnlyAfterAPause) {
  const WriteCheck check(context(), true);
  failing_ = "a";
  failure_ = CheckResult::impossible(GapReason::permission, "denied");
  write(check, {"a"});
  EXPECT_EQ(write(check, {"a"}).warnings.size(), 1U);
  EXPECT_THAT(requests_, ElementsAre("a"));
  clock_.ahead = std::chrono::seconds(30);
  failing_.clear();
  EXPECT_EQ(write(check, {"a"}).service.back().outcome, ServiceOutcome::succeeded);
}

TEST_F(ServiceChecks, AnotherMemberIsTriedBeforeAFailureIsReported) {
  const WriteCheck check(context(), true);
  const auto route = WriteRoute::any_of({"a", "b"});
  write(check, {}, route);
  failing_ = "a";
  EXPECT_EQ(write(check, {}, route).service.at(0).outcome, ServiceOutcome::succeeded);
  write(check, {}, route);
  EXPECT_THAT(requests_, ElementsAre("a", "a", "b", "b"));

  const auto failed = write(check, {}, WriteRoute::any_of({"a"})).service.at(0);
  EXPECT_EQ(failed.member, "");
  EXPECT_EQ(failed.reason, "no leader (through a)");
}

TEST_F(ServiceChecks, AForwardedWriteCountsForTheLeader) {
  failing_ = "b";
  const auto result = write({context(), true}, {"b"}, WriteRoute::leader_or({"a", "b"})).service.at(0);
  EXPECT_EQ(result.outcome, ServiceOutcome::succeeded);
  EXPECT_EQ(result.member, "b");
  EXPECT_THAT(requests_, ElementsAre("b", "a"));
}

TEST_F(ServiceChecks, AFailureIsConfirmedOnOneNewConnection) {
  const WriteCheck check(context(), true);
  write(check, {"a"});
  broken_connection_ = 1;
  EXPECT_EQ(outcome_of(check), ServiceOutcome::succeeded);
  failing_ = "a";
  for (int round = 0; round < 5; ++round) EXPECT_EQ(outcome_of(check), ServiceOutcome::unavailable);
  EXPECT_EQ(connections_, 3);
}

TEST_F(ServiceChecks, ADeadConnectionIsNoOutage) {
  const WriteCheck check(context(), true);
  lose_connection(check);
  clock_.ahead = std::chrono::seconds(5);
  EXPECT_EQ(outcome_of(check), ServiceOutcome::succeeded);
  run_until([this] { return cancelled_; });
}

TEST_F(ServiceChecks, ARejectedConfirmationDoesNotHideAHangingWrite) {
  const WriteCheck check(context(), true);
  lose_connection(check);
  failing_ = "a";
  failure_ = CheckResult::impossible(GapReason::limit, "too many connections");
  clock_.ahead = std::chrono::seconds(5);
  for (int round = 0; round < 5; ++round) EXPECT_EQ(outcome_of(check), ServiceOutcome::unavailable);
  EXPECT_EQ(connections_, 2);
  write(check, {});
  run_until([this] { return cancelled_; });
}

TEST_F(ServiceChecks, AWriteThatHangsOnItsOwnObjectIsAGap) {
  const WriteCheck check(context(), true);
  lose_connection(check);
  failing_ = "a";
  failure_ = CheckResult::impossible(GapReason::unavailable, "the check's table is locked");
  clock_.ahead = std::chrono::seconds(5);
  EXPECT_EQ(outcome_of(check), ServiceOutcome::skipped);
  run_until([this] { return cancelled_; });
}

TEST_F(ServiceChecks, ANewProcessEndsTheOutstandingWrite) {
  const WriteCheck check(context(), true);
  lose_connection(check);
  process_ = "second";
  EXPECT_EQ(outcome_of(check), ServiceOutcome::succeeded);
  run_until([this] { return cancelled_; });
}

TEST_F(ServiceChecks, OnlyNewSecretsReplaceAWorkingConnection) {
  auto with_memory = context();
  with_memory.memory = ProbeMemory::for_new_target();
  const WriteCheck first(with_memory, true);
  write(first, {"a"});
  write({with_memory, true}, {"a"});
  EXPECT_EQ(connections_, 1);
  with_memory.secrets_fingerprint = 7;
  write({with_memory, true}, {"a"});
  EXPECT_EQ(connections_, 2);
}

TEST_F(ServiceChecks, ALastingSkipIsAGapUnlessItIsDeliberate) {
  const WriteCheck split(context(), true), standby(context(), true);
  const auto nowhere = WriteRoute::none(CheckResult::not_applicable("a standby"));
  EXPECT_EQ(write(split, {"a", "b"}).warnings.size(), 1U) << "the skip may predate the daemon";
  write(split, {"a"});
  requests_.clear();
  EXPECT_THAT(write(split, {"a", "b"}).warnings, IsEmpty());
  EXPECT_EQ(write(standby, {}, nowhere).service.at(0).reason, "a standby");
  clock_.ahead = std::chrono::minutes(1);
  EXPECT_EQ(write(split, {"a", "b"}).warnings.at(0).reason, GapReason::unavailable);
  EXPECT_THAT(write(standby, {}, nowhere).warnings, IsEmpty());
  EXPECT_THAT(requests_, IsEmpty());
}

TEST_F(ServiceChecks, ARefusalOfAllMembersIsEssential) {
  PeriodicEvidence evidence(clock_);
  failing_ = "b";
  failure_ = CheckResult::refused("stopped");
  Facts facts;
  run(evidence.run({{"a"}, {"b"}}, requester(), facts, clock_.steady() + qw::test::kNoHang));
  run(evidence.run({{"b"}}, requester(), facts, clock_.steady() + qw::test::kNoHang));
  ASSERT_EQ(facts.service.size(), 2U);
  EXPECT_FALSE(facts.service[0].essential);
  EXPECT_TRUE(facts.service[1].essential && facts.service[1].reported);
}

TEST(DiskErrors, AreRecognisedInARefusal) {
  const std::pair<const char*, DiskFault> cases[]{
      {"MISCONF Errors writing to the AOF file: No space left on device", DiskFault::full},
      {"write /var/lib/consul/raft/raft.db: no space left on device", DiskFault::full},
      {"could not extend file: Disk quota exceeded", DiskFault::full},
      {"open wal: read-only file system", DiskFault::failed},
      {"could not fsync file: Input/output error", DiskFault::failed},
      {"READONLY You can't write against a read only replica.", DiskFault::none},
      {"etcdserver: mvcc: database space exceeded", DiskFault::none}};
  for (const auto& [text, fault] : cases) {
    EXPECT_EQ(CheckResult::refused(text).disk, fault) << text;
    EXPECT_EQ(reported_refusal("a", {}, Operation::write, true, text).disk, fault) << text;
  }
}

TEST_F(ServiceChecks, AFailedWriteKeepsItsDiskFault) {
  failing_ = "a";
  failure_ = CheckResult::disk_full("disk full");
  EXPECT_EQ(write(WriteCheck(context(), true), {"a"}).service.at(0).disk, DiskFault::full);
}

class NewConnections : public ServiceChecks {
 protected:
  Task<Result<void>> attempt(SteadyTime /*deadline*/) {
    ++attempts_;
    clock_.ahead += pause_;
    co_return outcome_;
  }
  /// The facts of the last round.
  Facts run_rounds(int count, Nanoseconds interval = std::chrono::seconds(5)) {
    const ConnectionCheck::Prepare prepare = [this](const std::string&) -> ConnectionCheck::Attempt {
      return std::bind_front(&NewConnections::attempt, this);
    };
    Facts facts;
    for (int round = 0; round < count; ++round) {
      clock_.ahead += interval;
      facts = Facts();
      for (const auto& member : members_) facts.responded.push_back({member, by_alias_});
      facts.claims.emplace_back().member = "a";
      facts.claims.back().claim = Claim::leader;
      run(check_.run(prepare, facts, clock_.steady() + qw::test::kNoHang));
    }
    return facts;
  }

  ConnectionCheck check_{context(), ConnectionCheck::pace(/*is_costly=*/false), &ConnectionCheck::is_leader};
  std::vector<std::string> members_{"a"};
  Result<void> outcome_;
  Nanoseconds pause_{};  ///< of the daemon, during each attempt
  int attempts_ = 0;
  bool by_alias_ = false;
};

class ClientPorts : public ServiceChecks {
 protected:
  static constexpr std::uint16_t kMonitoringPort = 8222;

  ClientPorts() {
    for (const auto* host : {"127.0.0.1", "127.0.0.2", "127.0.0.3"}) {
      access_.members.push_back({.host = host, .port = kMonitoringPort});
      // The port stays bound for the whole test, so no other program can accept the connections.
      auto& listener = listeners_.emplace_back(io_);
      listener.open(asio::ip::tcp::v4());
      listener.bind({asio::ip::make_address(host), 0});
      ports_.push_back(listener.local_endpoint().port());
    }
    check_.emplace(context(), access_);
  }
  void listen_and_report(std::uint16_t monitoring_port = kMonitoringPort) {
    for (auto& listener : listeners_) listener.listen();
    report_ports(monitoring_port);
  }
  void report_ports(std::uint16_t monitoring_port = kMonitoringPort) {
    for (std::size_t i = 0; i < ports_.size(); ++i)
      check_->set_ports(access_.members[i].print(), {.client = ports_[i], .http = monitoring_port});
  }
  void stop_listening(std::size_t first, std::size_t count) {
    for (auto i = first; i < first + count; ++i) ::shutdown(listeners_[i].native_handle(), SHUT_RDWR);
  }
  /// The refusals of the last round.
  std::vector<ServiceResult> run_minutes(int minutes) { return run_rounds(12 * minutes); }
  std::vector<ServiceResult> run_rounds(int count) {
    Facts facts;
    for (int round = 0; round < count; ++round) {
      clock_.ahead += std::chrono::seconds(5);
      facts = Facts();
      for (const auto& member : access_.member_names()) facts.responded.push_back({member});
      run(check_->run(facts, clock_.steady() + qw::test::kNoHang));
    }
    return facts.service;
  }

  Access access_;
  std::vector<asio::ip::tcp::acceptor> listeners_;
  std::vector<std::uint16_t> ports_;
  std::optional<ClientPortCheck> check_;
};

TEST_F(ClientPorts, AClosedPortCountsOnlyIfItHasBeenOpen) {
  report_ports();
  EXPECT_TRUE(run_minutes(2).empty());
  listen_and_report();
  EXPECT_TRUE(run_minutes(10).empty());
  stop_listening(0, 3);
  const auto refusals = run_minutes(1);
  ASSERT_EQ(refusals.size(), 3U);
  EXPECT_THAT(refusals[0].reason, testing::HasSubstr("client port " + std::to_string(ports_[0])));
}

TEST_F(ClientPorts, AreKnownToBeOpenAfterTwoRounds) {
  listen_and_report();
  run_rounds(2);
  stop_listening(0, 3);
  EXPECT_EQ(run_minutes(1).size(), 3U);
}

TEST_F(ClientPorts, AreKnownToBeOpenForADayAfterARestart) {
  listen_and_report();
  run_minutes(1);
  stop_listening(0, 3);
  const auto refusals_after_restart = [this] {
    check_.emplace(context(), access_);
    report_ports();
    return run_minutes(1).size();
  };
  EXPECT_EQ(refusals_after_restart(), 3U);
  clock_.ahead += std::chrono::hours(24);
  EXPECT_EQ(refusals_after_restart(), 0U);
}

TEST_F(ClientPorts, APortThatKeepsAcceptingOtherClientsIsClosedOnlyToTheDaemon) {
  listen_and_report();
  run_minutes(1);
  EXPECT_FALSE(check_->needs_accepted(access_.members[0].print()));
  stop_listening(0, 3);
  for (std::uint64_t accepted = 0; accepted < 12; ++accepted) {
    for (const auto& member : access_.member_names()) check_->set_accepted(member, accepted);
    run_rounds(1);
  }
  EXPECT_TRUE(run_minutes(20).empty());
  check_.emplace(context(), access_);
  report_ports();
  EXPECT_TRUE(run_minutes(1).empty());
}

TEST_F(ClientPorts, ALateOrOccasionalConnectionExcusesNoFailure) {
  listen_and_report();
  run_minutes(1);
  stop_listening(0, 3);
  run_minutes(1);
  for (std::uint64_t minute = 0; minute < 10; ++minute) {
    for (const auto& member : access_.member_names()) check_->set_accepted(member, minute);
    EXPECT_EQ(run_minutes(1).size(), 3U);
  }
}

TEST_F(ClientPorts, AMinorityThatHasClosedItsPortIsShuttingDown) {
  listen_and_report();
  run_minutes(1);
  stop_listening(0, 1);
  EXPECT_TRUE(run_minutes(1).empty());
  stop_listening(1, 1);
  EXPECT_EQ(run_minutes(1).size(), 2U);
}

TEST_F(ClientPorts, AreNotCheckedBehindAMappedPort) {
  listen_and_report(kMonitoringPort + 1);
  run_minutes(1);
  stop_listening(0, 3);
  EXPECT_TRUE(run_minutes(1).empty());
}

TEST_F(ClientPorts, AFailureEndsIfTheServerNoLongerReportsThatPort) {
  listen_and_report();
  run_minutes(1);
  const auto member = access_.members[0].print();
  EXPECT_FALSE(check_->needs_ports(member));
  stop_listening(0, 3);
  EXPECT_EQ(run_minutes(1).size(), 3U);
  EXPECT_TRUE(check_->needs_ports(member));
  std::ranges::fill(ports_, 0);
  report_ports();
  EXPECT_TRUE(run_minutes(1).empty());
}

TEST_F(NewConnections, AreRareAtAnyInterval) {
  run_rounds(13, std::chrono::minutes(1));
  EXPECT_EQ(attempts_, 2);
  EXPECT_TRUE(check_.has_connected("a"));
  run_rounds(100, Nanoseconds{});
  EXPECT_EQ(attempts_, 2);
  EXPECT_FALSE(check_.has_connected("a"));
}

TEST_F(NewConnections, ATimeoutIsConfirmedAndThenRetriedInEachRound) {
  outcome_ = fail(ErrorKind::timeout, "timed out");
  EXPECT_TRUE(run_rounds(7).service.empty());
  const auto refusal = run_rounds(1).service.at(0);
  EXPECT_EQ(refusal.reason, "new connections fail: timed out");
  EXPECT_TRUE(refusal.essential);
  EXPECT_TRUE(refusal.blocked);
  outcome_ = {};
  EXPECT_TRUE(run_rounds(1).service.empty());
}

TEST_F(NewConnections, MembersTakeTurns) {
  members_ = {"a", "b", "c"};
  run_rounds(1);
  for (int turn = 1; turn <= 9; ++turn) {
    run_rounds(2);
    EXPECT_EQ(attempts_, turn);
  }
}

TEST_F(NewConnections, ABlockOfOneMemberIsCheckedOnTheOthersAtOnce) {
  members_ = {"a", "b", "c"};
  outcome_ = fail(ErrorKind::timeout, "timed out");
  EXPECT_EQ(run_rounds(4).service.size(), 1U);
  EXPECT_EQ(run_rounds(2).service.size(), 3U);
}

TEST_F(NewConnections, ABlockThatReturnsWithinTwoMinutesIsReportedAtOnce) {
  outcome_ = fail(ErrorKind::timeout, "timed out");
  run_rounds(60);
  outcome_ = {};
  EXPECT_TRUE(run_rounds(3).service.empty());
  outcome_ = fail(ErrorKind::timeout, "timed out");
  EXPECT_EQ(run_rounds(1).service.size(), 1U);

  outcome_ = {};
  run_rounds(24);
  attempts_ = 0;
  run_rounds(12);
  EXPECT_EQ(attempts_, 2);
}

TEST_F(NewConnections, ALoginThatIsRejectedAfterABlockIsNotRetriedSooner) {
  outcome_ = fail(ErrorKind::timeout, "timed out");
  run_rounds(8);
  outcome_ = fail(ErrorKind::rejected, "wrong password");
  attempts_ = 0;
  run_rounds(6);
  EXPECT_EQ(attempts_, 1);
}

TEST_F(NewConnections, APausedDaemonIgnoresItsTimeoutsForThreeMinutes) {
  outcome_ = fail(ErrorKind::timeout, "timed out");
  pause_ = std::chrono::seconds(5);
  run_rounds(6);
  for (int round = 0; round < 16; ++round) EXPECT_TRUE(run_rounds(1).service.empty()) << round;
  EXPECT_EQ(run_rounds(5).service.at(0).reason,
            "new connections fail: timed out; quorumwatch itself was delayed");
}

TEST_F(NewConnections, ABackoffDoesNotConfirmTheTimeoutOfAPausedDaemon) {
  outcome_ = fail(ErrorKind::timeout, "timed out");
  pause_ = std::chrono::seconds(5);
  run_rounds(7);
  pause_ = {};
  EXPECT_TRUE(run_rounds(5).service.empty());
}

TEST_F(NewConnections, APauseNeitherHidesARefusalNorEndsIt) {
  outcome_ = fail(ErrorKind::refused, "connection refused");
  pause_ = std::chrono::seconds(5);
  EXPECT_EQ(run_rounds(8).service.size(), 1U);
  outcome_ = fail(ErrorKind::timeout, "timed out");
  EXPECT_EQ(run_rounds(2).service.at(0).reason, "new connections fail: connection refused");
}

TEST_F(NewConnections, AFullServerNeedsNoConfirmation) {
  outcome_ = fail(ErrorKind::rejected, "Too many connections", "1040");
  EXPECT_EQ(run_rounds(7).service.size(), 1U);
}

TEST_F(NewConnections, ARejectedAccountIsAGapAndIsNotRetriedSooner) {
  outcome_ = fail(ErrorKind::rejected, "max_user_connections", "1226");
  const auto facts = run_rounds(10);
  EXPECT_TRUE(facts.service.empty());
  EXPECT_EQ(facts.warnings.at(0).part, "connections");
  EXPECT_EQ(attempts_, 1);
}

TEST_F(NewConnections, AreNotOpenedToAnAddressThatIsDown) {
  by_alias_ = true;
  run_rounds(10);
  EXPECT_EQ(attempts_, 0);
}

TEST_F(ServiceChecks, ARestoreOrAnUpgradeThatKeepsThePositionIsNoReset) {
  replaced_after({{.member = "a", .identity = "old", .position = 900, .portable = true}});
  EXPECT_THAT(replaced_after({{.member = "a", .identity = "new", .position = 900, .portable = true}}),
              IsEmpty());
  EXPECT_EQ(replaced_after({{.member = "a", .identity = "empty", .position = 500, .portable = true}}).size(),
            1U);
}

TEST_F(ServiceChecks, PositionsInDifferentUnitsAreNotCompared) {
  replaced_after({{.member = "a", .position = 9000}});
  EXPECT_THAT(replaced_after({{.member = "a", .position = 100, .unit = "revision"}}), IsEmpty());
  EXPECT_EQ(replaced_after({{.member = "a", .position = 1, .unit = "revision"}}).size(), 1U);
}

TEST_F(ServiceChecks, APositionThatClientsResetIsLostDataOnlyAfterARestart) {
  std::vector<DataHistory> histories;
  auto source = std::make_unique<HistorySource>(&histories);
  auto& process = source->process;
  const auto probe = with_remembered_histories(std::move(source), context());
  const auto resets_after = [&](std::uint64_t position, int uptime) {
    histories = {{.member = "a", .position = position, .resettable = true}};
    process.member = "a";
    process.asked.received += std::chrono::seconds(5);
    process.uptime = std::chrono::seconds(uptime);
    Facts facts;
    run(poll(probe.get(), &facts));
    return facts.replaced_histories.size();
  };
  resets_after(900, 100);
  EXPECT_EQ(resets_after(0, 105), 0U);
  resets_after(900, 110);
  EXPECT_EQ(resets_after(0, 2), 1U);
}

}  // namespace
}  // namespace qw::probes
