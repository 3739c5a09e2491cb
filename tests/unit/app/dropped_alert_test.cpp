#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using test::Child;
using test::http;
using test::TempFolder;
using testing::HasSubstr;
using testing::Not;

bool eventually_serves(const std::string& address, const std::string& path, const std::string& text) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (std::chrono::steady_clock::now() < deadline) {
    if (http(address, "GET", path).body.contains(text)) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return false;
}

TEST(DroppedAlert, IsMarkedOnThePageInExplainAndInTheApi) {
  const TempFolder directory;
  directory.write(
      "a.rules.yml",
      "groups: [{name: g, rules: [{alert: Kept, expr: vector(1)}, {alert: Unsent, expr: vector(1)}]}]\n");
  const auto config = directory.write(
      "q.yml",
      "targets: [{system: redis, name: r, members: ['127.0.0.1:" + std::to_string(test::closed_port()) +
          "']}]\nrules: {builtin: false, files: ['*.rules.yml'], interval: 200ms}\n"
          "alertmanagers: [{url: 'http://127.0.0.1:" +
          std::to_string(test::closed_port()) +
          "'}]\n"
          "alerting: {relabel: [{source_labels: [alertname], regex: Unsent, action: drop}]}\n");
  Child daemon({"run", "--config.file=" + config, "--web.listen-address=127.0.0.1:0"});
  const auto address = daemon.address();
  ASSERT_NE(address, "") << daemon.output();
  const std::string note = "not sent: dropped by alerting.relabel";
  EXPECT_TRUE(eventually_serves(address, "/api/v1/alerts", R"("dropped":true)"));
  EXPECT_TRUE(eventually_serves(address, "/", "(" + note + ")"));
  for (const auto& [path, mark] : {std::pair<std::string, std::string>("/alert/", note + "</p>"),
                                   {"/api/v1/explain?alert=", note},
                                   {"/api/v1/rules?rule_name[]=", R"("dropped":true)"}}) {
    EXPECT_THAT(http(address, "GET", path + "Unsent").body, HasSubstr(mark));
    const auto kept = http(address, "GET", path + "Kept").body;
    EXPECT_THAT(kept, HasSubstr("firing"));
    EXPECT_THAT(kept, Not(HasSubstr(mark)));
  }
  daemon.signal(SIGTERM);
  EXPECT_EQ(daemon.wait_exit(), 0) << daemon.output();
}

}  // namespace
}  // namespace qw
