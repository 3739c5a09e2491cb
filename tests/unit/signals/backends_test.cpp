#include <gmock/gmock.h>

#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

class ProxyBackends : public ::testing::Test {
 protected:
  using Health = ServerHealth;

  void probe_round(std::vector<BackendServer> servers, Nanoseconds then = std::chrono::seconds(5)) {
    Facts facts;
    facts.backends = {
        {"proxy", seen_.asked(), "web", expect_, Balancing::selections, used_, std::move(servers)}};
    seen_.round(facts, then);
  }
  static BackendServer backup() { return {.health = Health::up, .backup = true}; }
  static BackendServer served(std::uint64_t answers, std::uint64_t failures, std::uint64_t undecided = 0) {
    return {.health = Health::up, .answers = answers, .failures = failures, .undecided = undecided};
  }
  bool is_down() const {
    return seen_("backend_usable_servers") == 0 && seen_("backend_expected_servers") > 0;
  }
  std::optional<double> all_failing() const { return seen_("backend_all_requests_failing"); }

  BackendExpectation expect_ = BackendExpectation::automatic;
  bool used_ = true;
  SignalRounds seen_;
};

TEST_F(ProxyBackends, LosingEveryAddressIsAnOutageOnceTheBackendIsUsed) {
  used_ = false;
  probe_round({{Health::unresolved}, {Health::unresolved}});
  EXPECT_FALSE(is_down());
  used_ = true;
  probe_round({{Health::unresolved}, {Health::unresolved}});
  EXPECT_TRUE(is_down());
  probe_round({{Health::up}, {Health::unresolved}});
  EXPECT_EQ(seen_("backend_expected_servers"), 1);
}

TEST_F(ProxyBackends, DisablingTheFilledSlotsIsNoOutage) {
  probe_round({{Health::up}, {Health::unresolved}, {Health::disabled}});
  probe_round({{Health::disabled}, {Health::unresolved}, {Health::disabled}});
  EXPECT_FALSE(is_down());
  probe_round({{Health::unresolved}, {Health::unresolved}, {Health::disabled}});
  EXPECT_TRUE(is_down()) << "the third server was disabled all along";
}

TEST_F(ProxyBackends, BackupsAloneAreAFaultUnlessPlanned) {
  const auto on_backup = [this](Health regular) {
    probe_round({{regular}, {regular}, backup()});
    return seen_("backend_on_backup");
  };
  EXPECT_EQ(on_backup(Health::up), 0);
  EXPECT_EQ(on_backup(Health::down), 1);
  EXPECT_EQ(on_backup(Health::unresolved), 1);
  EXPECT_EQ(on_backup(Health::disabled), 0);
  expect_ = BackendExpectation::one_up;
  EXPECT_FALSE(on_backup(Health::down));
}

TEST_F(ProxyBackends, OneSuccessEndsAnOutageOfAllRequests) {
  probe_round({served(900, 0), served(900, 0)});
  probe_round({served(910, 10), served(909, 9)});
  EXPECT_FALSE(all_failing());
  probe_round({served(910, 10), served(910, 10)});
  EXPECT_EQ(all_failing(), 1);
  probe_round({served(0, 0), served(0, 0)});
  EXPECT_EQ(all_failing(), 1) << "a reload";
  probe_round({served(50, 50), served(1, 0)});
  EXPECT_EQ(all_failing(), 0);
}

TEST_F(ProxyBackends, AnOutageOfAllRequestsNeedsRecentTraffic) {
  probe_round({served(0, 0)});
  probe_round({served(30, 30)}, std::chrono::minutes(5));
  EXPECT_EQ(all_failing(), 1);
  probe_round({served(30, 30)});
  EXPECT_FALSE(all_failing());
}

TEST_F(ProxyBackends, LongLivedSessionsEndAnOutage) {
  probe_round({served(0, 0)});
  probe_round({served(20, 20)});
  probe_round({served(70, 20, 50)}, std::chrono::seconds(30));
  EXPECT_EQ(all_failing(), 1) << "the connections may still fail";
  probe_round({served(70, 20, 50)});
  EXPECT_EQ(all_failing(), 0);
}

TEST_F(ProxyBackends, AMaintenancePageIsNoOutage) {
  auto page = backup();
  probe_round({{Health::disabled}, page});
  page.answers = page.failures = 100;
  probe_round({{Health::disabled}, page});
  EXPECT_FALSE(all_failing());
}

TEST_F(ProxyBackends, OpenTcpSessionsCountOnlyIfTheyAreMany) {
  probe_round({served(0, 0)});
  probe_round({served(33, 30, 3)});
  EXPECT_EQ(all_failing(), 1) << "three connections are still being retried";
  probe_round({served(163, 60, 103)});
  EXPECT_EQ(all_failing(), 0);
}

}  // namespace
}  // namespace qw::probes
