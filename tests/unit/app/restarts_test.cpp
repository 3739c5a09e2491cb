// Starts, reloads and restarts must not change any notification. The daemons are real, and a mock
// Alertmanager records what it receives.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <random>

#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/net/http_server.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;
using test::Child;
using test::http;
using test::TempFolder;
using testing::HasSubstr;

/// Takes every alert while comes() waits.
class Alertmanager {
 public:
  Alertmanager() {
    const auto bound = server_.listen({"127.0.0.1", 0});
    EXPECT_TRUE(bound);
    url = fmt::format("http://127.0.0.1:{}", bound->port);
  }

  bool comes(const std::function<bool()>& done) {
    const auto limit = steady_clock::now() + seconds(20);
    while (!done() && steady_clock::now() < limit) {
      io_.restart();
      io_.run_for(milliseconds(5));
    }
    return done();
  }

  struct Received {
    WallTime first_start = WallTime::max(), last_start = WallTime::min();
    unsigned ends = 0;
    unsigned times = 0;
  };
  std::map<std::string, Received> received;  ///< by labels
  std::string url;
  std::string token;  ///< the expected bearer token; empty: none

 private:
  Task<net::ServerReply> answer(net::ServerRequest request) {
    net::ServerReply reply;
    reply.body = std::make_shared<const std::string>();
    reply.status = token.empty() || request.authorization == "Bearer " + token ? 200 : 401;
    if (reply.status == 200 && request.path.ends_with("/api/v2/alerts") && !request.body.empty())
      take(request.body);
    co_return reply;
  }
  void take(const std::string& body) {
    const auto now = format_time(std::chrono::system_clock::now());
    const auto alerts = boost::json::parse(body);
    for (const auto& alert : alerts.as_array()) {
      auto& about = received[boost::json::serialize(alert.at("labels"))];
      ++about.times;
      // With nine digits, as we write time stamps ourselves.
      auto start = std::string(alert.at("startsAt").as_string().c_str());
      const auto begins = parse_timestamp(start.insert(start.size() - 1, "000000"));
      ASSERT_TRUE(begins) << start;
      about.first_start = std::min(about.first_start, *begins);
      about.last_start = std::max(about.last_start, *begins);
      const auto* ends = alert.as_object().if_contains("endsAt");
      if (ends && ends->as_string().c_str() <= now) ++about.ends;
    }
  }

  asio::io_context io_{1};
  net::HttpServer server_{
      io_.get_executor(), [this](net::ServerRequest request) { return answer(std::move(request)); },
      net::HttpServer::Limits(), [](std::string_view, const std::string& what) { ADD_FAILURE() << what; }};
};

/// Rules on failed rounds, absence, a rate, a duration and the daemon's own metrics.
constexpr auto kRules = R"(groups:
- name: g
  rules:
  - {alert: Down, expr: quorumwatch_probe_success == 0}
  - {alert: DownForLong, expr: min without (node) (quorumwatch_probe_success) == 0, for: 1s}
  - {alert: AllDown, expr: sum(quorumwatch_probe_success) == 0}
  - {alert: NoLeader, expr: absent(quorumwatch_leaders)}
  - {alert: Silent, expr: 'sum by (target) (rate(quorumwatch_probe_members_unanswered_total[10s])) > 0'}
)";
/// Four of the rules above have one alert a target.
constexpr std::size_t kTargets = 3, kAlerts = 3 * kTargets + 2;

class Restarts : public ::testing::Test {
 protected:
  std::string write(int timeout = 80, const std::string& more = "") {
    std::string text = "targets:\n";
    for (std::size_t i = 0; i < kTargets; ++i) {
      text += "  - {system: redis, name: r" + std::to_string(i) +
              ", members: ['127.0.0.1:" + std::to_string(closed_) +
              "'], interval: " + std::to_string(100 + 400 * i) + "ms, timeout: " + std::to_string(timeout) +
              "ms}\n";
    }
    text +=
        "rules: {builtin: false, files: [r.yml], interval: 200ms}\nalerting: {watchdog: false, "
        "resend_interval: 1s}\n";
    text += "alertmanagers: [{url: '" + alertmanager_.url + "'" + more + "}]\n";
    directory_.write("r.yml", kRules);
    return directory_.write("q.yml", text);
  }
  std::unique_ptr<Child> start(const std::string& config) {
    const auto state = std::filesystem::path(config).parent_path() / "state";
    return std::make_unique<Child>(std::vector<std::string>{"run", "--config.file=" + config,
                                                            "--web.listen-address=127.0.0.1:0",
                                                            "--storage.path=" + state.string()});
  }

  TempFolder directory_;
  int closed_ = test::closed_port();
  Alertmanager alertmanager_;
};

TEST_F(Restarts, DoNotResolveTheAlertsOfADeadTarget) {
  const auto config = write();
  auto daemon = start(config);
  auto address = daemon->address();
  ASSERT_NE(address, "") << daemon->output();
  ASSERT_TRUE(alertmanager_.comes([&] { return alertmanager_.received.size() == kAlerts; }))
      << alertmanager_.received.size();
  std::mt19937 random(7);
  for (int i = 0; i < 6; ++i) {
    if (random() % 2 == 0) {
      daemon->signal(SIGTERM);
      ASSERT_EQ(daemon->wait_exit(), 0) << daemon->output();
      daemon = start(config);
      address = daemon->address();
      ASSERT_NE(address, "") << daemon->output();
    } else {
      write(70 + i);  // each target is another one then
      ASSERT_EQ(http(address, "POST", "/-/reload").status, 200) << daemon->output();
    }
    const auto before = alertmanager_.received;
    ASSERT_TRUE(alertmanager_.comes([&] {
      const auto now = alertmanager_.received;
      return std::ranges::all_of(
          now, [&](const auto& entry) { return entry.second.times >= before.at(entry.first).times + 2; });
    })) << "each is said again";
  }
  for (const auto& [labels, received] : alertmanager_.received) {
    EXPECT_EQ(received.ends, 0U) << labels;
    // Each start of the daemon may move it by a few milliseconds.
    EXPECT_LT(received.last_start - received.first_start, milliseconds(500)) << labels;
  }
  EXPECT_EQ(alertmanager_.received.size(), kAlerts);
}

TEST_F(Restarts, ATokenThatIsRenewedIsUsedWithoutAReload) {
  directory_.write("token", "first\n");
  alertmanager_.token = "first";
  const auto config = write(80, ", bearer_token_file: token");
  auto daemon = start(config);
  ASSERT_NE(daemon->address(), "") << daemon->output();
  ASSERT_TRUE(alertmanager_.comes([&] { return alertmanager_.received.size() == kAlerts; }));
  alertmanager_.token = "second";
  // The configuration is partly edited, which must not matter before a reload.
  directory_.write("q.yml", "targets: [");
  directory_.write("token", "second\n");
  const auto before = alertmanager_.received.begin()->second.times;
  EXPECT_TRUE(alertmanager_.comes([&] { return alertmanager_.received.begin()->second.times > before; }))
      << daemon->output();
  EXPECT_TRUE(daemon->wait_for("renewed secrets are in use"));
}

TEST_F(Restarts, AStorageDirectoryHasOneOwner) {
  const auto config = write();
  auto first = start(config);
  ASSERT_NE(first->address(), "") << first->output();
  auto second = start(config);
  EXPECT_EQ(second->wait_exit(), 1);
  EXPECT_THAT(second->output(), HasSubstr("another daemon, process "));
  first->signal(SIGTERM);
  EXPECT_EQ(first->wait_exit(), 0);
  auto third = start(config);
  EXPECT_NE(third->address(), "") << third->output();
}

TEST_F(Restarts, TheNextDaemonReportsACrash) {
  const auto config = write();
  const auto reports = [](const std::string& address, const std::string& value) {
    return http(address, "GET", "/metrics")
        .body.contains("\nquorumwatch_started_after_failure " + value + "\n");
  };
  auto first = start(config);
  EXPECT_TRUE(reports(first->address(), "0")) << first->output();
  first->signal(SIGKILL);
  first->wait_exit();
  auto second = start(config);
  EXPECT_TRUE(reports(second->address(), "1")) << second->output();
  second->signal(SIGTERM);
  EXPECT_EQ(second->wait_exit(), 0);
  auto third = start(config);
  EXPECT_TRUE(reports(third->address(), "0")) << third->output();
}

TEST_F(Restarts, MissingRuleFilesAreReportedAndRejectedByCheck) {
  const auto config =
      directory_.write("none.yml", "targets: []\nrules: {builtin: false, files: ['alerts/*.rules.yml']}\n");
  Child check({"check", config});
  EXPECT_EQ(check.wait_exit(), 2);
  EXPECT_THAT(check.output(), HasSubstr("alerts/*.rules.yml; use an absolute path"));
  auto daemon = start(config);
  const auto address = daemon->address();
  ASSERT_NE(address, "") << "it started before: " << daemon->output();
  EXPECT_TRUE(
      alertmanager_.comes([&] { return http(address, "GET", "/").body.contains("no rules found in"); }));
}

TEST_F(Restarts, ASecretThatIsGoneKeepsNoOtherFromBeingRenewed) {
  directory_.write("token", "first");
  const auto password = directory_.write("password", "of redis");
  alertmanager_.token = "second";
  auto daemon = start(directory_.write(
      "q.yml",
      fmt::format(
          "targets: [{{system: redis, name: r, members: '127.0.0.1:{}', password_file: password}}]\n"
          "alerting: {{resend_interval: 1s}}\nalertmanagers: [{{url: '{}', bearer_token_file: token}}]\n",
          closed_, alertmanager_.url)));
  ASSERT_NE(daemon->address(), "") << daemon->output();
  std::filesystem::remove(password);
  directory_.write("token", "second");
  EXPECT_TRUE(alertmanager_.comes([&] { return !alertmanager_.received.empty(); })) << daemon->output();
  EXPECT_TRUE(daemon->wait_for("targets[0].password_file"));
}

TEST_F(Restarts, NoMessageRepeatsASecretThatStandsInTheWrongPlace) {
  Child check({"check", directory_.write(
                            "q.yml",
                            "targets:\n- {system: redis, name: a, members: a, password:hunter2}\n"
                            "- {system: redis, name: b, members: 'a:1,b:1', tls: {key_file: hunter2}}\n")});
  EXPECT_EQ(check.wait_exit(), 2);
  EXPECT_THAT(check.output(), testing::Not(HasSubstr("hunter2")));
  EXPECT_THAT(check.output(), HasSubstr("a space is missing after 'password:'"));
  EXPECT_THAT(check.output(), HasSubstr("write a list"));
}

TEST_F(Restarts, NoPageOrLinkRepeatsASecretInAUrl) {
  directory_.write(
      "r.yml",
      "groups: [{name: g, rules: [{alert: A, expr: vector(1), annotations: {at: '{{ $externalURL }}'}}]}]");
  auto daemon = start(
      directory_.write("q.yml", fmt::format("targets: [{{system: clocks, name: c, interval: 1s, members: "
                                            "'http://127.0.0.1:{}/?token=hunter2'}}]\n"
                                            "rules: {{builtin: false, files: r.yml, interval: 200ms, "
                                            "external_url: 'http://me:hunter2@monitor'}}\n",
                                            closed_)));
  const auto address = daemon->address();
  ASSERT_NE(address, "") << daemon->output();
  EXPECT_TRUE(alertmanager_.comes(
      [&] { return http(address, "GET", "/api/v1/alerts").body.contains("http://monitor"); }));
  EXPECT_TRUE(alertmanager_.comes(
      [&] { return http(address, "GET", "/api/v1/targets").body.contains("/?hidden-"); }));
  EXPECT_THAT(http(address, "GET", "/api/v1/targets").body, testing::Not(HasSubstr("hunter2")));
}

TEST_F(Restarts, AnAlertmanagerGetsTheHeadersThatAreNamed) {
  alertmanager_.token = "tenant";
  auto daemon = start(write(80, ", headers: {Authorization: Bearer tenant}"));
  EXPECT_TRUE(alertmanager_.comes([&] { return !alertmanager_.received.empty(); })) << daemon->output();
}

}  // namespace
}  // namespace qw
