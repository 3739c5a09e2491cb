// Fetching observations from the daemons of mesh peers. integration/network/sharing_test.py uses real
// daemons.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/observation_text.hpp"
#include "probes/network/nodes/reflector.hpp"
#include "probes/network/nodes/reflector_checks.hpp"
#include "tests/support/cpp/patience.hpp"
#include "tests/unit/core/net/loopback.hpp"

namespace qw::probes {
namespace {

class PeerFetch : public ::testing::Test {
 protected:
  /// Deadlines are real timers, so a clock that runs ahead leaves only the test's own deadline.
  struct LeadingClock final : Clock {
    SteadyTime steady() const override { return SystemClock().steady() + ahead; }
    WallTime wall() const override { return SystemClock().wall() + ahead; }
    Nanoseconds ahead = std::chrono::hours(1);
  };
  static constexpr std::string_view kShared =
      "quorumwatch-observations 1\n\t\t\tnodes\tmesh\tc\tc\techo\tlossy\t9000\t0\t0.1\t\n";

  static std::string response(int status, std::string_view body) {
    return fmt::format("HTTP/1.1 {} X\r\nContent-Length: {}\r\n\r\n{}", status, body.size(), body);
  }
  void add_reflector(const std::string& address) {
    auto& reflector = reflectors_.emplace_back(
        Reflector::open(loop_.executor(), {.listen = {net::Endpoint(asio::ip::make_address(address), 0)}},
                        [] { return wire::ErrorEstimate(); })
            .value());
    for (auto& task : reflector->tasks()) loop_.spawn(std::move(task));
    ways_.push_back({.member = address, .to = reflector->listening().front()});
  }
  /// A mesh peer that is listed in `placement.peers`.
  net::test::Script& add_peer(const std::string& address, std::string reply,
                              net::test::Play play = net::test::answer) {
    add_reflector(address);
    auto& server = servers_.emplace_back(std::make_unique<net::test::Server>(loop_, play, address));
    server->script().reply = std::move(reply);
    api_->peers.push_back(server->address().print());
    return server->script();
  }
  /// Returns the number of peers that shared their observations.
  std::size_t run_round(Nanoseconds within = qw::test::kNoHang) {
    clock_.ahead += std::chrono::seconds(5);
    facts_ = {};
    return loop_.run(checks_.run(ways_, &facts_, std::chrono::steady_clock::now() + within));
  }
  std::vector<std::string> origins() const {
    std::vector<std::string> out;
    for (const auto& observation : facts_.observations) {
      if (!observation.origin.empty()) out.push_back(observation.origin);
    }
    return out;
  }
  /// Runs rounds in which no peer shares anything, and checks that they report no problem.
  void run_quiet_rounds(int rounds, Nanoseconds within = qw::test::kNoHang) {
    for (int i = 0; i < rounds; ++i) {
      EXPECT_EQ(run_round(within), 0U);
      EXPECT_TRUE(origins().empty() && facts_.warnings.empty() && facts_.unanswered.empty());
    }
  }

  net::test::Loop loop_;
  LeadingClock clock_;
  net::Resolver resolver_{loop_.executor(), {}};
  net::Net net_{loop_.executor(), resolver_};
  std::shared_ptr<PeerApi> api_ = std::make_shared<PeerApi>();
  std::vector<std::unique_ptr<Reflector>> reflectors_;
  std::vector<std::unique_ptr<net::test::Server>> servers_;
  std::vector<NodeWay> ways_;
  ReflectorChecks checks_{{.net = net_, .clock = clock_, .peer_api = [this] { return api_; }}, true};
  Facts facts_;
};

TEST_F(PeerFetch, UsesTheListedPortAndTheLoginOverOneConnection) {
  api_->headers = {{"Authorization", "Basic YTpi"}};
  const auto& peer = add_peer("127.0.0.2", response(200, kShared));
  run_round();
  EXPECT_EQ(run_round(), 1U);
  EXPECT_THAT(origins(), ::testing::ElementsAre("127.0.0.2"));
  EXPECT_THAT(peer.request, ::testing::StartsWith("GET /api/v1/observations "));
  EXPECT_THAT(peer.request, ::testing::HasSubstr("Authorization: Basic YTpi\r\n"));
  EXPECT_EQ(peer.connections, 1);
}

TEST_F(PeerFetch, APeerThatIsRemovedFromTheListIsNoLongerContacted) {
  api_->headers = {{"Authorization", "Basic YTpi"}};
  const auto& peer = add_peer("127.0.0.2", response(200, kShared));
  api_->port = servers_.front()->address().port;
  run_round();
  api_ = std::make_shared<PeerApi>(*api_);
  api_->peers.clear();
  run_quiet_rounds(1);
  EXPECT_EQ(peer.requests, 1);
}

TEST_F(PeerFetch, TheDaemonDoesNotFetchFromItself) {
  const auto& own = add_peer("127.0.0.1", response(200, kShared));
  run_quiet_rounds(1);
  EXPECT_EQ(own.connections, 0);
}

TEST_F(PeerFetch, APeerWithoutTheRouteIsTriedOnceAMinute) {
  auto& peer = add_peer("127.0.0.2", response(404, "not found\n"));
  run_quiet_rounds(6);
  EXPECT_EQ(peer.requests, 1);
  peer.reply = response(200, kShared);
  clock_.ahead += std::chrono::minutes(1);
  EXPECT_EQ(run_round(), 1U);
}

TEST_F(PeerFetch, AServerErrorDoesNotPauseFetching) {
  auto& peer = add_peer("127.0.0.2", response(503, "busy\n"));
  run_quiet_rounds(2);
  peer.reply = response(200, kShared);
  EXPECT_EQ(run_round(), 1U);
}

TEST_F(PeerFetch, TimeoutsOfAPeerThatHasSharedDoNotPauseFetching) {
  auto& peer = add_peer("127.0.0.2", response(200, kShared));
  ASSERT_EQ(run_round(), 1U);
  peer.reply.clear();
  run_quiet_rounds(7, std::chrono::milliseconds(50));
  peer.reply = response(200, kShared);
  EXPECT_EQ(run_round(), 1U);
}

TEST_F(PeerFetch, OversizedAndForeignRepliesAreIgnoredAndPauseFetching) {
  const auto& large = add_peer("127.0.0.2", response(200, std::string(kShared).append(kMaxSharedBytes, 'x')));
  const auto& foreign = add_peer("127.0.0.3", response(200, "<html>"));
  const auto& endless = add_peer("127.0.0.4", "HTTP/1.1 200 OK\r\n\r\n", net::test::flood);
  servers_.back()->script().endless = std::string(4096, 'x');
  run_quiet_rounds(10);
  EXPECT_EQ(large.connections, 6);
  EXPECT_EQ(foreign.requests, 6);
  EXPECT_EQ(endless.connections, 6);
}

TEST_F(PeerFetch, AClosedPortDoesNotAffectTheLargePackets) {
  add_peer("127.0.0.2", "");
  servers_.clear();
  run_quiet_rounds(2);
  ASSERT_EQ(facts_.observations.size(), 1U);
  EXPECT_EQ(facts_.observations[0].outcome, Outcome::succeeded);
}

TEST_F(PeerFetch, ASilentPeerEndsAtTheDeadlineAndDoesNotHoldUpTheOthers) {
  add_peer("127.0.0.2", "", net::test::stay_mute);
  add_peer("127.0.0.3", response(200, kShared));
  // A busy machine may miss the short deadline for the healthy peer too.
  for (int i = 0; i < 5 && origins().empty(); ++i) run_round(std::chrono::seconds(1));
  EXPECT_THAT(origins(), ::testing::ElementsAre("127.0.0.3"));
  EXPECT_TRUE(facts_.warnings.empty() && facts_.unanswered.empty());
}

TEST_F(PeerFetch, ARejectedLoginIsAHintAndIsNotRepeatedInEveryRound) {
  api_->headers = {{"Authorization", "Basic YTpi"}};
  const auto& peer = add_peer("127.0.0.2", response(401, ""));
  for (int i = 0; i < 3; ++i) {
    run_round();
    ASSERT_EQ(facts_.warnings.size(), 1U);
    EXPECT_THAT(facts_.warnings[0].text, ::testing::HasSubstr("rejected the login"));
    EXPECT_EQ(facts_.warnings[0].part, "") << "a gap would raise an alert";
  }
  EXPECT_EQ(peer.requests, 1);
}

}  // namespace
}  // namespace qw::probes
