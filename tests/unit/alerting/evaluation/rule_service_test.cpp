#include "daemon/alerting/evaluation/rule_service.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "daemon/web/server/alert_handlers.hpp"
#include "tests/unit/history/journal/blocked_lane.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw {
namespace {

class RuleServiceTest : public testing::Test {
 protected:
  /// More than the event loop evaluates itself.
  static constexpr std::size_t kAlertCount = 40;

  void start(async::WorkerPool& rule_pool, const std::string& directory,
             const std::string& more_groups = "") {
    service_ = std::make_unique<RuleService>(
        RuleService::Parts{.executor = io_.get_executor(),
                           .clock = clock_,
                           .store = store_,
                           .pool = rule_pool,
                           .disk = disk_,
                           .on_bug = on_bug_,
                           .publish = [this](const AlertsPtr& alerts) { published_ = alerts->size(); },
                           .on_alerts = nullptr,
                           .own_metrics =
                               [this](SteadyTime, const std::string&) {
                                 Round round;
                                 round.finished = clock_.steady();
                                 return round;
                               },
                           .folder = directory});
    std::string expression;
    for (std::size_t i = 0; i < kAlertCount; ++i)
      expression += fmt::format(R"({}label_replace(vector(1), "n", "{}", "", ""))", i == 0 ? "" : " or ", i);
    auto file = rules::read_rule_file("groups: [{name: g, interval: 100ms, rules: [{alert: Many, expr: '" +
                                          expression + "'}]}" + more_groups + "]",
                                      "r.yml");
    ASSERT_TRUE(file.problems.empty());
    service_->configure(config::Config(), {}, std::move(file.groups), "");
    service_->start();
  }
  bool run_until(const std::function<bool()>& holds) {
    const auto limit = clock_.steady() + std::chrono::seconds(20);
    while (!holds() && clock_.steady() < limit) {
      io_.restart();
      io_.run_one_for(std::chrono::milliseconds(5));
    }
    return holds();
  }
  void finish(Task<void> task) {
    async::TaskGroup tasks(io_.get_executor(), on_bug_);
    tasks.spawn("test", std::move(task));
    EXPECT_TRUE(run_until([&tasks] { return tasks.size() == 0; }));
  }
  static Task<void> status_of(Task<net::ServerReply> request, unsigned& into) {
    const auto reply = co_await std::move(request);
    into = reply.status;
  }

  journal::Scratch scratch_;
  asio::io_context io_{1};
  SystemClock clock_;
  store::Store store_{store::Store::Options()};
  async::TaskGroup::OnBug on_bug_ = [](std::string_view, const std::string& what) { ADD_FAILURE() << what; };
  async::WorkerPool disk_{1, std::chrono::milliseconds(50)};
  async::WorkerPool http_{1, std::chrono::milliseconds(50)};
  std::size_t published_ = 0;
  std::unique_ptr<RuleService> service_;
};

TEST_F(RuleServiceTest, AlertsFireWhileTheDiskAndHttpWorkersAreBlocked) {
  async::WorkerPool rule_pool(1);
  const test::BlockedLane hung_disk(disk_, "disk");
  const test::BlockedLane slow_query(http_, "query");
  ASSERT_NO_FATAL_FAILURE(start(rule_pool, scratch_.path("")));
  EXPECT_TRUE(run_until([this] { return published_ == kAlertCount; })) << published_;

  exporting::AlertHandlers handlers(*service_, clock_, http_,
                                    [](const Labels&) { return rules::Suppression::none; });
  unsigned status = 0;
  finish(status_of(handlers.active_alerts(), status));
  EXPECT_EQ(status, 503U);
  status = 0;
  finish(status_of(handlers.alert_page("Many", {}), status));
  EXPECT_EQ(status, 503U);
  finish(service_->stop());
}

TEST_F(RuleServiceTest, ARuleThatExceedsTheTimeoutFails) {
  async::WorkerPool rule_pool(1, Nanoseconds(0));
  ASSERT_NO_FATAL_FAILURE(start(rule_pool, ""));
  const auto& health = service_->runner().engine().group(0).health(0);
  EXPECT_TRUE(run_until([&health] { return health.at.has_value(); }));
  EXPECT_TRUE(health.error.contains("query timed out")) << health.error;
  EXPECT_EQ(published_, 0U);
  finish(service_->stop());
}

TEST_F(RuleServiceTest, AStuckGroupShowsToTheWatchdogWhileOtherGroupsRun) {
  async::WorkerPool rule_pool(1);
  test::BlockedLane stuck(rule_pool, "rule");
  ASSERT_NO_FATAL_FAILURE(start(rule_pool, "", ", {name: h, interval: 200ms, rules: []}"));
  const auto& iterations = service_->metrics().groups.at("r.yml;h").iterations;
  EXPECT_TRUE(run_until([&] { return iterations >= 1; }));
  const auto since = service_->runner().working_since();
  EXPECT_TRUE(since.has_value());
  EXPECT_TRUE(run_until([&] { return iterations >= 3; }));
  EXPECT_EQ(service_->runner().working_since(), since);

  stuck.release();
  EXPECT_TRUE(run_until([this] { return published_ == kAlertCount; })) << published_;
  finish(service_->stop());
}

}  // namespace
}  // namespace qw
