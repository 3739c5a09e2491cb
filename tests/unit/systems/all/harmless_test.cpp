// Limits that apply to every system: on connections, on retries, and on what an error may quote.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <any>
#include <cstdlib>
#include <fstream>

#include "config/config.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/probe.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/systems/scripted_http.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::ScriptedReply;
using qw::testing::ScriptedRequest;

constexpr const char* kEchoedSecret = "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJxdW9ydW13YXRjaCJ9.c2lnbmF0dXJl";

/// The text after "KEY = " in a system's system.toml, up to the end of that line.
std::optional<std::string> system_setting(const std::string& system, const std::string& key) {
  const std::string prefix = key + " = ";
  for (const auto* const parent : {"probes/systems", "probes/network", "probes"}) {
    std::ifstream file(fmt::format("{}/{}/{}/system.toml", qw::test::source_dir(), parent, system));
    for (std::string line; std::getline(file, line);) {
      if (line.starts_with(prefix)) return line.substr(prefix.size());
    }
  }
  return std::nullopt;
}

/// The registered systems whose `harmless_tests` contain `test_name`.
std::vector<std::string> systems_with_test(const std::string& test_name) {
  std::vector<std::string> names;
  for (const auto* const kind : probe_kinds()) {
    const std::string system(kind->system);
    const auto listed = system_setting(system, "harmless_tests").value_or("");
    EXPECT_TRUE(listed.ends_with("]")) << system << ": system.toml needs harmless_tests = [...] on one line";
    if (listed.contains(test_name)) names.push_back(system);
  }
  EXPECT_FALSE(names.empty()) << test_name;
  return names;
}

/// The YAML keys of a target with one member.
std::string harmless_keys(const std::string& system, const std::string& address) {
  const std::string placeholder = "ADDRESS";
  const auto in_quotes = system_setting(system, "harmless_keys").value_or("\"members: ['ADDRESS']\"");
  auto keys = in_quotes.substr(1, in_quotes.size() - 2);
  keys.replace(keys.find(placeholder), placeholder.size(), address);
  return keys;
}

class Harmless : public ::testing::Test {
 protected:
  Harmless() { ::setenv("QW_ECHOED", kEchoedSecret, 1); }  // NOLINT(concurrency-mt-unsafe)
  ~Harmless() override { run(http_.stop()); }

  std::unique_ptr<Probe> make(const std::string& system, const std::string& address,
                              const ProbeMemory& memory = {}) {
    const auto* const kind = *std::ranges::find(probe_kinds(), system, &ProbeKind::system);
    const config::Kind table{.system = kind->system, .summary = "", .read = [kind](config::Fields& fields) {
                               return std::any(kind->read(fields));
                             }};
    const auto text =
        fmt::format("targets: [{{system: {}, name: t, {}}}]", system, harmless_keys(system, address));
    const auto loaded = config::load_text(text, "test.yml", std::span(&table, 1));
    if (!loaded.problems.empty()) throw std::runtime_error(loaded.problems.front().print());
    return std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(
               {.net = net_, .clock = clock_, .memory = memory})
        .value();
  }

  /// Runs one round and returns the member's error, if any.
  std::optional<Error> poll(Probe& probe, Nanoseconds timeout = 20s) {
    Facts facts;
    run(query(probe, clock_.steady() + timeout, facts));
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
  static Task<void> query(Probe& probe, SteadyTime deadline, Facts& into) {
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
  for (const auto& system : systems_with_test("frozen")) {
    SCOPED_TRACE(system);
    asio::ip::tcp::acceptor frozen(io_, {asio::ip::address_v4::loopback(), 0});
    const auto probe = make(system, fmt::format("127.0.0.1:{}", frozen.local_endpoint().port()));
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
  for (const auto& system : systems_with_test("http_login")) {
    SCOPED_TRACE(system);
    // The quote would be cut in the middle of the secret.
    const std::string padding(180, '.');
    reply_with({.status = 401,
                .body = padding + kEchoedSecret + " " + (system == "rabbitmq" ? basic : "Basic ***")});
    const auto memory = ProbeMemory::for_new_target();
    const auto probe = make(system, http_.address(), memory);
    const auto first = poll(*probe).value();
    // An application's body is never quoted.
    EXPECT_THAT(first.message(), ::testing::HasSubstr(system == "application" ? "HTTP status 401: check"
                                                                              : padding + "*** Basic ***"));
    EXPECT_THAT(first.message(), ::testing::ContainsRegex(
                                     "check ('username' and 'password_file'|'token_file'|'api_key_file')"));
    EXPECT_EQ(rounds_with_requests(*probe, 5), 2);
    EXPECT_EQ(poll(*probe), first);
    clock_.ahead += 5s;
    EXPECT_EQ(rounds_with_requests(*probe, 3), 1);

    const auto reloaded = make(system, http_.address(), memory);
    EXPECT_EQ(rounds_with_requests(*reloaded, 1), 1);
  }
}

TEST_F(Harmless, RetryAfterIsHonoured) {
  reply_with({.status = 429, .body = "slow down", .header = "Retry-After: 120\r\n"});
  for (const auto& system : systems_with_test("retry_after")) {
    SCOPED_TRACE(system);
    const auto probe = make(system, http_.address());
    const auto first = poll(*probe).value();
    clock_.ahead += 100s;
    EXPECT_EQ(rounds_with_requests(*probe, 3), 0);
    EXPECT_EQ(poll(*probe), first);
    clock_.ahead += 20s;
    EXPECT_EQ(rounds_with_requests(*probe, 3), 1);
  }
}

TEST_F(Harmless, OutagesAndVaultStandbysAreProbedInEveryRound) {
  const auto probe = make("application", http_.address());
  reply_with({.status = 503, .body = "unavailable"});
  EXPECT_EQ(rounds_with_requests(*probe, 6), 6);
  reply_with({.status = 429, .body = R"({"role": "standby"})"});
  EXPECT_EQ(rounds_with_requests(*probe, 6), 6);
  EXPECT_EQ(poll(*probe), std::nullopt);
}

}  // namespace
}  // namespace qw::probes
