// The incident view and the observations of a running daemon.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <functional>
#include <memory>

#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

/// Polls until the body contains `text`, and returns the last body.
std::string poll_for_text(const std::function<std::string()>& read, const std::string& text,
                          std::chrono::seconds within = std::chrono::seconds(20)) {
  const auto limit = std::chrono::steady_clock::now() + within;
  auto body = read();
  // The pauses grow, because a read may start a whole program.
  for (unsigned pause = 50'000; !body.contains(text) && std::chrono::steady_clock::now() < limit;
       pause = std::min(2 * pause, 800'000U)) {
    usleep(pause);
    body = read();
  }
  return body;
}

/// A daemon whose only target refuses connections, and one rule that fires for it.
class DaemonWithIncident : public testing::Test {
 protected:
  void start(const std::string& expression = "quorumwatch_probe_success == 0") {
    directory.write(
        "own.rules.yml",
        "groups:\n- name: g\n  rules:\n  - alert: Down\n    expr: " + expression +
            "\n    annotations: {description: 'The value is {{ $value }}.', first_step: Start it.}\n");
    const auto config = directory.write(
        "q.yml", fmt::format("targets:\n  - {{system: redis, name: cache, members: ['127.0.0.1:{}'], "
                             "interval: 100ms, timeout: 80ms}}\n"
                             "rules: {{builtin: false, files: ['own.rules.yml'], interval: 200ms}}\n"
                             "alertmanagers: [{{url: 'http://127.0.0.1:{}'}}]\n",
                             port, alertmanager.port()));
    state = config.substr(0, config.rfind('/'));
    daemon = std::make_unique<test::Child>(std::vector<std::string>{
        "run", "--config.file=" + config, "--web.listen-address=127.0.0.1:0", "--storage.path=" + state});
    address = daemon->address();
    ASSERT_NE(address, "") << daemon->output();
  }
  std::string wait_for_page(const std::string& path, const std::string& text) const {
    return poll_for_text([&] { return test::http(address, "GET", path).body; }, text);
  }

  test::TempFolder directory;
  test::Alertmanager alertmanager;
  int port = test::closed_port();
  std::unique_ptr<test::Child> daemon;
  std::string address, state;
};

TEST_F(DaemonWithIncident, TheLinkInAnAlertOpensItsIncidentAlsoAfterARestart) {
  using testing::HasSubstr;
  start();
  const auto prefix = R"("incident_url":"http://)" + address;
  const auto sent = alertmanager.wait_for(prefix);
  ASSERT_THAT(sent, HasSubstr(prefix));
  const auto from = sent.find(prefix) + prefix.size();
  const auto path = sent.substr(from, sent.find('"', from) - from);
  const auto page = test::http(address, "GET", path);
  EXPECT_EQ(page.status, 200);
  EXPECT_THAT(page.head, HasSubstr("Content-Security-Policy"));
  EXPECT_THAT(page.body, HasSubstr("Start it."));
  EXPECT_THAT(wait_for_page("/", "View incident"), HasSubstr("href=\"incident/"));
  const auto list = [this] {
    return boost::json::parse(test::http(address, "GET", "/api/v1/incidents").body)
        .at("data")
        .at("incidents");
  };
  const auto before = list();
  ASSERT_EQ(before.as_array().size(), 1U) << before;
  EXPECT_TRUE(before.at(0).at("ended").is_null());
  EXPECT_EQ(before.at(0).at("affected"), boost::json::parse(R"([{"system":"redis","target":"cache"}])"));

  const auto now = boost::json::parse(test::http(address, "GET", "/api/v1/health?target=cache").body);
  EXPECT_EQ(now.at("verdict").at("state"), "critical");
  EXPECT_EQ(now.at("incidents").at(0).at("id"), before.at(0).at("id"));
  EXPECT_EQ(now.at("incidents").at(0).at("first_step"), "Start it.");
  EXPECT_THAT(test::http(address, "GET", "/api/v1/health?target=cahce").body,
              HasSubstr("did you mean 'cache'?"));

  daemon->signal(SIGTERM);
  ASSERT_EQ(daemon->wait_exit(), 0) << daemon->output();
  start("quorumwatch_probe_success == 2");
  EXPECT_THAT(wait_for_page(path, "Start it."), HasSubstr("The value is 0."));
  EXPECT_EQ(list().at(0).at("id"), before.at(0).at("id"));
  const auto unknown = test::http(address, "GET", "/incident/1-2");
  EXPECT_EQ(unknown.status, 404);
  EXPECT_THAT(unknown.body, HasSubstr("Latest incidents"));
}

TEST_F(DaemonWithIncident, TheReportFollowsTheValueOfAFiringAlert) {
  start("10 + 10 * (count_over_time(quorumwatch_probe_success[10m]) > bool 30)");
  const auto report = [this] {
    test::Child command({"report", "--storage.path=" + state});
    command.wait_exit();
    return command.output();
  };
  EXPECT_THAT(poll_for_text(report, "The value is 20.", std::chrono::seconds(60)),
              testing::HasSubstr("The value is 20."));
}

TEST_F(DaemonWithIncident, ServesItsObservations) {
  start();
  const auto body = wait_for_page("/api/v1/observations", "quorumwatch-observations");
  EXPECT_THAT(body, testing::StartsWith("quorumwatch-observations 1\n"));
}

}  // namespace
}  // namespace qw
