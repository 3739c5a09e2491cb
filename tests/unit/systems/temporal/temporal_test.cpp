#include <gmock/gmock.h>
#include <thread>
#include "daemon/core/net/url.hpp"
#include "probes/systems/temporal/temporal_queue.hpp"
#include "tests/unit/systems/held_requests.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kTemporal;

namespace {

using ::testing::HasSubstr;

constexpr const char* kPoller = R"("pollers":[{"lastAccessTime":"2026-11-21T11:59:30Z"}],)";
constexpr const char* kJobs = "task_queues: jobs";

Words front_end(const std::string& queue, int running = 0, const std::string& task = "null") {
  const std::string top = "GET /api/v1/namespaces/default/";
  std::string list;
  for (int i = 0; i < running; ++i)
    list.append(i == 0 ? "" : ",").append(R"({"execution":{"workflowId":"w"}})");
  return {{"GET /api/v1/system-info HTTP/1.1",
           http(R"({"serverVersion":"1.31.0"})", "200 OK\r\nDate: Sat, 21 Nov 2026 12:00:00 GMT")},
          {top + "task-queues/jobs?reportStats=true&taskQueueType=1 HTTP/1.1", http("{" + queue + "}")},
          {top + "task-queues/jobs", http(R"({"stats":{}})")},
          {top + "workflows", http(R"({"executions":[)" + list + "]}")},
          {top + "workflows/w HTTP/1.1",
           http(R"({"workflowExecutionInfo":{},"pendingWorkflowTask":)" + task + "}")}};
}
std::string worst_status(const TextCluster& cluster) {
  return std::string(name(consumers_of(cluster.round().samples).at(0).status));
}

TEST(Temporal, DeadWorkersAreSeenAfterTheCountHasFallenToZero) {
  const TextCluster single(
      kTemporal,
      {front_end(
          R"("stats":{})", 40,
          R"({"state":"PENDING_WORKFLOW_TASK_STATE_SCHEDULED","scheduledTime":"2026-11-21T09:00:00Z"})")},
      kJobs);
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_messages"), 40);
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_seconds"), 3 * 3600);
  EXPECT_EQ(worst_status(single), "stopped");
}

TEST(Temporal, NoWorkersAreNeededWithoutPendingTasks) {
  for (const int running : {0, 3})
    EXPECT_EQ(worst_status(TextCluster(kTemporal, {front_end(R"("stats":{})", running)}, kJobs)), "ok");
}

TEST(Temporal, AWorkflowThatFailsIsNoLackOfWorkers) {
  const TextCluster single(kTemporal,
                           {front_end(kPoller + std::string(R"("stats":{})"), 1,
                                      R"({"state":"PENDING_WORKFLOW_TASK_STATE_STARTED","attempt":9})")},
                           kJobs);
  EXPECT_EQ(worst_status(single), "poison");
}

TEST(Temporal, TasksOfCancelledWorkflowsAreNoBacklog) {
  const TextCluster two(
      kTemporal,
      {{},
       front_end(
           kPoller +
           std::string(R"("stats":{"approximateBacklogCount":"800","approximateBacklogAge":"900.5s"})"))},
      kJobs);
  EXPECT_EQ(two.value("quorumwatch_consumer_lag_messages"), 0);
  EXPECT_EQ(two.round().facts->unanswered.size(), 1U);
}

/// The only running workflow has this activity on the task queue `jobs`, whose activity count is `stats`.
Words with_activity(const std::string& stats, const std::string& activity) {
  const std::string top = "GET /api/v1/namespaces/default/";
  auto server = front_end(R"("stats":{})", 1);
  server[top + "task-queues/jobs"] = http("{" + stats + "}");
  server[top + "workflows/w HTTP/1.1"] =
      http(R"({"workflowExecutionInfo":{},"pendingActivities":[)" + activity + "]}");
  return server;
}
constexpr const char* kTwoOldTasks =
    R"("stats":{"approximateBacklogCount":"2","approximateBacklogAge":"900s"})";

TEST(Temporal, AnActivityWithAFreshHeartbeatProvesAWorker) {
  const std::string waiting =
      R"({"state":"PENDING_ACTIVITY_STATE_SCHEDULED","scheduledTime":"2026-11-21T11:45:00Z"},)";
  for (const std::string time : {"11:59:40", "11:50:00"}) {
    const TextCluster single(
        kTemporal,
        {with_activity(kTwoOldTasks,
                       waiting +
                           R"({"state":"PENDING_ACTIVITY_STATE_STARTED","lastHeartbeatTime":"2026-11-21T)" +
                           time + "Z\"}")},
        kJobs);
    EXPECT_EQ(worst_status(single), time == "11:59:40" ? "ok" : "stopped");
  }
}

TEST(Temporal, ActivitiesOfTerminatedWorkflowsAreNoBacklog) {
  const TextCluster single(kTemporal, {with_activity(kTwoOldTasks, "")}, kJobs);
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_messages"), 0);
  EXPECT_EQ(worst_status(single), "ok");
}

TEST(Temporal, AnActivityThatIsRetriedForManyWindowsIsPoison) {
  const auto status = [](int attempt, std::string_view policy) {
    const auto activity =
        fmt::format(R"({{"attempt":{},"activityOptions":{{"retryPolicy":{{{}}}}}}})", attempt, policy);
    return worst_status(TextCluster(kTemporal, {with_activity(R"("stats":{})", activity)}, kJobs));
  };
  EXPECT_EQ(status(8, ""), "ok");
  EXPECT_EQ(status(11, ""), "poison");
  EXPECT_EQ(status(11, R"("backoffCoefficient":0e673)"), "poison") << "NaN is ignored";
  EXPECT_EQ(status(33, R"("initialInterval":"1s","backoffCoefficient":1.5,"maximumInterval":"2s")"), "ok");
}

TEST(Temporal, AWorkflowWithReportedProblemsCountsEvenIfItCannotBeDescribed) {
  auto server = front_end(kPoller + std::string(R"("stats":{})"));
  server["GET /api/v1/namespaces/default/workflows"] =
      http(R"({"executions":[{"execution":{"workflowId":"order/17"}}]})");
  server["GET /api/v1/namespaces/default/workflows/order%2F17 HTTP/1.1"] = http("", "404 No");
  const TextCluster single(kTemporal, {server}, kJobs);
  EXPECT_EQ(worst_status(single), "poison");
  EXPECT_THAT(single.warnings(), HasSubstr("workflow order/17"));
}

TEST(Temporal, ReportsAMissingApiOrPermission) {
  const Words no_api{{"GET /api/v1/system-info HTTP/1.1", http("", "404 No")}};
  const TextCluster old(kTemporal, {no_api}, kJobs);
  EXPECT_THAT(old.round().reason, HasSubstr("requires Temporal 1.22"));
  EXPECT_EQ(old.round().facts->unanswered.at(0).error.step(), ErrorStep::request);
  EXPECT_EQ(old.round().facts->unanswered.at(0).error.code(), "HTTP_404");
  auto server = front_end("");
  server["GET /api/v1/namespaces/default/task-queues/jobs"] = http("Request unauthorized.", "403 No");
  const TextCluster single(kTemporal, {server}, kJobs);
  EXPECT_THAT(single.warnings(), HasSubstr("403"));
  EXPECT_FALSE(single.value("quorumwatch_consumer_lag_messages"));
}

TEST(Temporal, ASearchForRetriesThatKeepsFailingIsAGap) {
  const std::string workflows = "GET /api/v1/namespaces/default/workflows";
  const auto with_problems = net::encode_part(
      "ExecutionStatus='Running' AND TaskQueue='jobs' AND TemporalReportedProblems IS NOT NULL");
  auto server = front_end(kPoller + std::string(R"("stats":{})"));
  const auto empty_list = std::exchange(server[workflows], http("", "503 Unavailable"));
  server[workflows + "?pageSize=50&query=" + with_problems + " HTTP/1.1"] = empty_list;
  TextCluster single(kTemporal, {server}, std::string(kJobs) + ", consumer_window: 10ms");
  const auto poll_until = [&single](bool has_warning) {
    for (int i = 0; i < 500 && single.warnings().empty() == has_warning; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
      single.run_round();
    }
  };
  EXPECT_EQ(single.warnings(), "");
  poll_until(/*has_warning=*/true);
  EXPECT_THAT(single.warnings(), HasSubstr("older workflows with retried activities failed"));
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "part", "workflows"), 1);

  single.member(0)[workflows] = empty_list;
  poll_until(/*has_warning=*/false);
  EXPECT_EQ(single.warnings(), "");
}

TEST(Temporal, ACachedAgeKeepsGrowing) {
  using namespace std::chrono_literals;
  EXPECT_EQ(true_task_age(12s, 12s, 3s), 15s);
  EXPECT_EQ(true_task_age(18s, 15s, 3s), 18s);
  EXPECT_EQ(true_task_age(12s, 15s, 3s), 12s);
  EXPECT_EQ(true_task_age(100ms, 100ms, 3s), 100ms);
}

TEST(Temporal, AFrontendIsUpWhileAnOptionalRequestHangs) {
  expect_up_while_each_request_hangs(kTemporal, front_end(R"("stats":{})", 1), {"GET /api/v1/system-info"},
                                     kJobs);
}

}  // namespace
}  // namespace qw::probes
