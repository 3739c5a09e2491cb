// Limits that apply to every system: on connections, on retries, and on what an error may quote.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <any>
#include <cstdlib>

#include "config/config.hpp"
#include "daemon/net/base64.hpp"
#include "probes/probe.hpp"
#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/systems/scripted_http.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::ScriptedReply;
using qw::testing::ScriptedRequest;

constexpr const char* kEchoedSecret = "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJxdW9ydW13YXRjaCJ9.c2lnbmF0dXJl";

/// Keys of a target; `{0}` is the member's address.
const std::map<std::string, std::string> kHttpTargets{
    {"application",
     "members: ['{0}'], path: /health, leader: {{pointer: /role, values: [active]}}, token_file: "
     "env:QW_ECHOED"},
    {"consul", "members: ['{0}'], token_file: env:QW_ECHOED"},
    {"elasticsearch", "members: ['{0}'], api_key_file: env:QW_ECHOED"},
    {"kubernetes", "members: ['{0}'], leases: [a/b], token_file: env:QW_ECHOED"},
    {"rabbitmq", "members: ['{0}'], username: u, password_file: env:QW_ECHOED"},
    {"temporal", "members: ['{0}'], task_queues: [jobs], token_file: env:QW_ECHOED"}};
const std::map<std::string, std::string> kOtherTargets{
    {"cassandra", "members: ['{0}']"}, {"cockroachdb", "members: ['{0}']"},
    {"etcd", "members: ['{0}']"},      {"kafka", "bootstrap: ['{0}']"},
    {"mongodb", "members: ['{0}']"},   {"mysql", "members: ['{0}'], username: u"},
    {"nats", "members: ['{0}']"},      {"postgres", "members: ['{0}'], username: u"},
    {"redis", "members: ['{0}']"},     {"zookeeper", "members: ['{0}']"}};

class Harmless : public ::testing::Test {
 protected:
  Harmless() { ::setenv("QW_ECHOED", kEchoedSecret, 1); }  // NOLINT(concurrency-mt-unsafe)
  ~Harmless() override { run(http_.stop()); }

  std::unique_ptr<Probe> make(const std::string& system, const std::string& keys,
                              const std::string& address) {
    const auto* const kind = *std::ranges::find(probe_kinds(), system, &ProbeKind::system);
    const config::Kind table{.system = kind->system, .summary = "", .read = [kind](config::Fields& fields) {
                               return std::any(kind->read(fields));
                             }};
    const auto text = fmt::format("targets: [{{system: {}, name: t, {}}}]", system,
                                  fmt::format(fmt::runtime(keys), address));
    const auto loaded = config::load_text(text, "test.yml", std::span(&table, 1));
    if (!loaded.problems.empty()) throw std::runtime_error(loaded.problems.front().print());
    return std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)({.net = net_, .clock = clock_})
        .value();
  }

  /// Runs one round and returns the member's error, if any.
  std::optional<Error> poll(Probe& probe, Nanoseconds timeout = 20s) {
    Facts facts;
    run(ask(probe, clock_.steady() + timeout, facts));
    return facts.unanswered.empty() ? std::nullopt : std::optional(facts.unanswered.front().error);
  }

  void reply_with(const ScriptedReply& reply) {
    http_.set_script([reply](const ScriptedRequest&) { return reply; });
  }
  /// The number of rounds, of `rounds` in quick succession, in which the server received a request.
  int rounds_with_requests(Probe& probe, int rounds) {
    int count = 0;
    for (int i = 0; i < rounds; ++i) {
      const auto before = http_.requests().size();
      poll(probe);
      if (http_.requests().size() > before) ++count;
    }
    return count;
  }

  asio::io_context io_{1};
  test::AheadClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  qw::testing::ScriptedHttp http_{io_, [](const ScriptedRequest&) { return ScriptedReply(); }};

 private:
  static Task<void> ask(Probe& probe, SteadyTime deadline, Facts& into) {
    auto facts = co_await probe.ask({}, deadline);
    into = std::move(facts).value();
  }
  void run(Task<void> task) {
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("test", std::move(task));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
  }
};

TEST_F(Harmless, AFrozenServerGetsAtMostThreeConnectionsAndIsRetriedOnceItClosesThem) {
  auto targets = kHttpTargets;
  targets.insert(kOtherTargets.begin(), kOtherTargets.end());
  for (const auto& [system, keys] : targets) {
    SCOPED_TRACE(system);
    asio::ip::tcp::acceptor frozen(io_, {asio::ip::address_v4::loopback(), 0});
    const auto probe = make(system, keys, fmt::format("127.0.0.1:{}", frozen.local_endpoint().port()));
    for (int round = 0; round < 6; ++round) EXPECT_EQ(poll(*probe, 40ms).value().kind(), ErrorKind::timeout);
    frozen.non_blocking(true);
    int queued = 0;
    for (boost::system::error_code error; frozen.accept(error).is_open();) ++queued;
    EXPECT_THAT(queued, ::testing::AllOf(::testing::Ge(1), ::testing::Le(3)));
    frozen.close();
    EXPECT_EQ(poll(*probe).value().kind(), ErrorKind::refused);
  }
}

TEST_F(Harmless, AFailedHttpLoginBacksOffAndNeverQuotesTheSecret) {
  const auto basic = net::basic_login("u", kEchoedSecret);
  for (const auto& [system, keys] : kHttpTargets) {
    SCOPED_TRACE(system);
    // The quote would be cut in the middle of the secret.
    const std::string padding(180, '.');
    reply_with({.status = 401,
                .body = padding + kEchoedSecret + " " + (system == "rabbitmq" ? basic : "Basic ***")});
    const auto probe = make(system, keys, http_.address());
    const auto first = poll(*probe).value();
    EXPECT_THAT(first.message(), ::testing::HasSubstr(padding + "*** Basic ***"));
    EXPECT_THAT(first.message(), ::testing::HasSubstr("check the username and password"));
    EXPECT_EQ(rounds_with_requests(*probe, 5), 2);
    EXPECT_EQ(poll(*probe), first);
    clock_.ahead += 5s;
    EXPECT_EQ(rounds_with_requests(*probe, 3), 1);

    const auto reloaded = make(system, keys, http_.address());
    reloaded->inherit(*probe);
    EXPECT_EQ(rounds_with_requests(*reloaded, 1), 1);
  }
}

TEST_F(Harmless, RetryAfterIsHonoured) {
  auto targets = kHttpTargets;
  for (const auto* const system : {"cockroachdb", "nats"}) targets.insert(*kOtherTargets.find(system));
  reply_with({.status = 429, .body = "slow down", .header = "Retry-After: 120\r\n"});
  for (const auto& [system, keys] : targets) {
    SCOPED_TRACE(system);
    const auto probe = make(system, keys, http_.address());
    const auto first = poll(*probe).value();
    clock_.ahead += 100s;
    EXPECT_EQ(rounds_with_requests(*probe, 3), 0);
    EXPECT_EQ(poll(*probe), first);
    clock_.ahead += 20s;
    EXPECT_EQ(rounds_with_requests(*probe, 3), 1);
  }
}

TEST_F(Harmless, OutagesAndVaultStandbysAreProbedInEveryRound) {
  const auto probe = make("application", kHttpTargets.at("application"), http_.address());
  reply_with({.status = 503, .body = "unavailable"});
  EXPECT_EQ(rounds_with_requests(*probe, 6), 6);
  reply_with({.status = 429, .body = R"({"role": "standby"})"});
  EXPECT_EQ(rounds_with_requests(*probe, 6), 6);
  EXPECT_EQ(poll(*probe), std::nullopt);
}

}  // namespace
}  // namespace qw::probes
