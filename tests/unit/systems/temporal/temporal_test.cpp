#include <gmock/gmock.h>
#include "probes/systems/temporal/temporal_queue.hpp"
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
  const TextCluster one(
      kTemporal,
      {front_end(
          R"("stats":{})", 40,
          R"({"state":"PENDING_WORKFLOW_TASK_STATE_SCHEDULED","scheduledTime":"2026-11-21T09:00:00Z"})")},
      kJobs);
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_messages"), 40);
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_seconds"), 3 * 3600);
  EXPECT_EQ(worst_status(one), "stopped");
}

TEST(Temporal, NoWorkersAreWellWhereNothingRunsOrAllWaitForAPerson) {
  for (const int running : {0, 3})
    EXPECT_EQ(worst_status(TextCluster(kTemporal, {front_end(R"("stats":{})", running)}, kJobs)), "ok");
}

TEST(Temporal, AWorkflowThatFailsIsNoLackOfWorkers) {
  const TextCluster one(kTemporal,
                        {front_end(kPoller + std::string(R"("stats":{})"), 1,
                                   R"({"state":"PENDING_WORKFLOW_TASK_STATE_STARTED","attempt":9})")},
                        kJobs);
  EXPECT_EQ(worst_status(one), "poison");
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
  EXPECT_EQ(two.round().facts.unanswered.size(), 1U);
}

TEST(Temporal, SaysWhatKeepsItFromSeeing) {
  EXPECT_THAT(TextCluster(kTemporal, {{{"GET /api/v1/system-info HTTP/1.1", http("", "404 No")}}}, kJobs)
                  .round()
                  .reason,
              HasSubstr("requires Temporal 1.22"));
  auto server = front_end("");
  server["GET /api/v1/namespaces/default/task-queues/jobs"] = http("Request unauthorized.", "403 No");
  const TextCluster one(kTemporal, {server}, kJobs);
  EXPECT_THAT(one.warnings(), HasSubstr("403"));
  EXPECT_FALSE(one.value("quorumwatch_consumer_lag_messages"));
}

TEST(Temporal, AnAgeFromTheCacheGrowsOn) {
  using namespace std::chrono_literals;
  EXPECT_EQ(true_task_age(12s, 12s, 3s), 15s);
  EXPECT_EQ(true_task_age(18s, 15s, 3s), 18s);
  EXPECT_EQ(true_task_age(12s, 15s, 3s), 12s);
  EXPECT_EQ(true_task_age(100ms, 100ms, 3s), 100ms);
}

}  // namespace
}  // namespace qw::probes
