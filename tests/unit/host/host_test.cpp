#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>

#include "config/config.hpp"
#include "probes/probe.hpp"
#include "tests/unit/ahead_clock.hpp"

namespace qw::probes {

extern const ProbeKind kHost;

namespace {

/// The kind as the configuration reader makes it.
config::Loaded read_config(const std::string& options) {
  const config::Kind kind{.system = "host", .summary = "", .read = [](config::Fields& fields) -> std::any {
                            return kHost.read(fields);
                          }};
  return config::load_text("targets: [{system: host, name: here" + options + "}]", "", std::span(&kind, 1));
}

class HostTest : public testing::Test {
 protected:
  std::unique_ptr<Probe> make(const std::string& options = "") {
    auto loaded = read_config(options);
    return *std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(
        ProbeContext{.net = net_, .clock = clock_, .port_systems = nullptr});
  }
  Facts ask(Probe& probe, Nanoseconds within = std::chrono::seconds(5)) {
    Result<Facts> facts;
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { FAIL() << what; });
    tasks.spawn("ask", ask_into(probe, SystemClock().steady() + within, facts));
    io_.restart();  // it stops when a probe leaves no work behind
    while (tasks.size() > 0) io_.run_one();
    EXPECT_TRUE(facts);
    return facts ? std::move(*facts) : Facts();
  }
  static Task<void> ask_into(Probe& probe, SteadyTime deadline, Result<Facts>& facts) {
    facts = co_await probe.ask(Question(), deadline);
  }

  asio::io_context io_{1};
  test::AheadClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
};

TEST_F(HostTest, TellsOfItsClockAndItsConnections) {
  const auto facts = ask(*make());
  EXPECT_EQ(facts.local_clocks.size(), 1u);
  EXPECT_EQ(facts.responded.size(), 1u);
  ASSERT_FALSE(facts.clock_states.empty());
  EXPECT_EQ(facts.clock_states[0].member, "localhost");
  EXPECT_EQ(facts.clock_states[0].source, "kernel");
  EXPECT_TRUE(facts.unanswered.empty());
  const auto up = std::ranges::count_if(facts.readings, [](const Reading& reading) {
    return reading.family->name == "quorumwatch_host_source_up" && reading.value == 1;
  });
  EXPECT_GE(up, 2);
}

TEST_F(HostTest, AChronydThatNeverAnsweredIsLookedForEachHalfMinute) {
  asio::ip::udp::socket silent(io_, {asio::ip::address_v4::loopback(), 0});
  const auto probe = make(", chrony: '127.0.0.1:" + std::to_string(silent.local_endpoint().port()) + "'");
  const auto is_asked = [&] {
    ask(*probe, std::chrono::milliseconds(100));
    const bool asked = silent.available() > 0;
    std::array<char, 1024> question{};
    while (silent.available() > 0) silent.receive(asio::buffer(question));
    return asked;
  };
  // Timers go by the real clock, so the half minute lies in the past.
  clock_.ahead = -std::chrono::seconds(30);
  for (int round = 0; round < 6; ++round) EXPECT_TRUE(is_asked()) << round;
  EXPECT_FALSE(is_asked());
  clock_.ahead = {};
  EXPECT_TRUE(is_asked());
}

TEST(HostOptions, APeerLimitOfNothingIsRefused) {
  const auto loaded = read_config(", peers: 0");
  ASSERT_EQ(loaded.problems.size(), 1u);
  EXPECT_NE(loaded.problems[0].text.find("must be between 1 and 1000"), std::string::npos);
}

}  // namespace
}  // namespace qw::probes
