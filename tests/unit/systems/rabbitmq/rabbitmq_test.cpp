#include <gmock/gmock.h>
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kRabbitmq;

namespace {

using ::testing::HasSubstr;

Words broker(const std::string& queues, const std::string& self = "a",
             const std::string& nodes = R"({"name":"a","running":true})") {
  return {{"GET /api/overview", http(R"({"node":")" + self + "\"}")},
          {"GET /api/nodes", http("[" + nodes + "]")},
          {"GET /api/queues", http(R"({"page_count":1,"items":[)" + queues + "]}")},
          {"GET /api/vhosts", http(R"([{"name":"/"},{"name":"shop"}])")},
          {"GET /api/exchanges", http(queues.empty() ? "[]" : R"([{"vhost":"/"},{"vhost":"shop"}])")}};
}
std::string quorum_queue(const std::string& more) {
  return R"({"name":"jobs","vhost":"shop","node":"a","type":"quorum","effective_policy_definition":[],)" +
         more + "}";
}
constexpr const char* kUser = "username: u";

TEST(Rabbitmq, AUserWithoutPermissionsSeesNoBacklogAndIsToldSo) {
  const TextCluster one(kRabbitmq, {broker("")}, kUser);
  EXPECT_THAT(one.warnings(), HasSubstr("can access 0 of 2 virtual hosts"));
  EXPECT_EQ(one.value("quorumwatch_target_incomplete", "reason", "permission"), 1);
  EXPECT_FALSE(one.value("quorumwatch_consumer_lag_messages"));
}

TEST(Rabbitmq, ASplitOfMnesiaIsSeenWithEmptyPartitions) {
  for (const std::string store : {"mnesia", "khepri"}) {
    const auto node = [&store](const std::string& self, const std::string& other) {
      return broker(
          "", self,
          fmt::format(
              R"({{"name":"{}","running":true,"partitions":[],"applications":[{{"name":"{}"}}]}},{{"name":"{}","running":false}})",
              self, store, other));
    };
    TextCluster two(kRabbitmq, {node("a", "b"), node("b", "a")}, kUser);
    EXPECT_EQ(two.value("quorumwatch_members_unseen"), 2);
    EXPECT_EQ(two.value("quorumwatch_rabbitmq_metadata_split"), store == "mnesia" ? 2 : 0);
    EXPECT_EQ(two.value("quorumwatch_split_brain").has_value(), store == "mnesia");
    EXPECT_EQ(two.value("quorumwatch_quorum_failures_tolerated").value_or(0), store == "khepri" ? -1 : 0);
    two.member(1) = {{"GET /api/overview", http("", "503 No")}};
    two.look_again();
    EXPECT_EQ(two.value("quorumwatch_rabbitmq_metadata_split"), 0);
    EXPECT_EQ(two.value("quorumwatch_members_down"), 1);
  }
}

TEST(Rabbitmq, DeadLettersThatNoQueueTakes) {
  const TextCluster one(
      kRabbitmq, {broker(quorum_queue(R"("messages":900,"messages_ready":0,"messages_unacknowledged":0)"))},
      kUser);
  EXPECT_EQ(one.value("quorumwatch_consumer_dead_letters", "topic", "shop/jobs"), 900);
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_messages"), 0);
}

TEST(Rabbitmq, AMessageThatWasDroppedAtTheDeliveryLimit) {
  const TextCluster one(
      kRabbitmq,
      {broker(
          quorum_queue(R"("messages":0,"messages_ready":0,"messages_unacknowledged":0,"delivery_limit":20,)"
                       R"("message_stats":{"ack":7,"deliver_get":28,"redeliver":20})"))},
      kUser);
  EXPECT_EQ(one.value("quorumwatch_rabbitmq_dropped_messages"), 1);
  EXPECT_THAT(one.warnings(), HasSubstr("set a dead-letter exchange"));
}

TEST(Rabbitmq, WithoutStatisticsTheDepthIsUnknown) {
  const TextCluster one(kRabbitmq, {broker(quorum_queue(R"("state":"running")"))}, kUser);
  EXPECT_FALSE(one.value("quorumwatch_consumer_lag_messages"));
  EXPECT_THAT(one.warnings(), HasSubstr("disable_stats"));
  EXPECT_FALSE(one.value("quorumwatch_target_incomplete")) << "a new queue looks the same at first";
}

TEST(Rabbitmq, BehindABalancerMembersHaveTheNamesOfTheirNodes) {
  const std::string nodes = R"({"name":"a","running":true},{"name":"b","running":true})";
  const auto queue = quorum_queue(R"("leader":"a","members":["a","b"],"online":["a","b"])");
  TextCluster one(kRabbitmq, {broker(queue, "a", nodes)}, kUser);
  one.member(0) = broker(queue, "b", nodes);
  one.member(0)["GET /api/queues/quorum/shop/jobs/status HTTP/1.1"] =
      http(R"([{"Node Name":"a","Commit Index":46},{"Node Name":"b","Commit Index":40}])");
  one.look_again();
  EXPECT_EQ(one.value("quorumwatch_leader_claim", "member", "a"), 1);
  EXPECT_EQ(one.value("quorumwatch_leader_elections_total"), 0);
  EXPECT_EQ(TextCluster(kRabbitmq, {one.member(0)}, kUser)
                .value("quorumwatch_replication_lag_entries", "member", "b"),
            6);
}

TEST(Rabbitmq, InACircleOfRetriesTheWorkQueueStillNeedsConsumers) {
  std::vector<wire::RabbitmqQueue> queues(4);
  std::vector<wire::RabbitmqBinding> bindings;
  for (std::size_t i = 0; const auto* name : {"work", "again", "mail", "failed"}) {
    queues[i].vhost = "/";
    queues[i++].name = name;
    bindings.push_back({"/", name, name, ""});
  }
  queues[0].dead_letter_exchange = "again";
  queues[1].dead_letter_exchange = "work";
  queues[2].dead_letter_exchange = "failed";
  queues[0].consumers = 1;
  RabbitmqUses uses{NameFilter()};
  uses.set_bindings(bindings);
  uses.find(queues);
  queues[0].consumers = 0;
  EXPECT_THAT(uses.find(queues), ::testing::ElementsAre(QueueUse::work, QueueUse::delaying, QueueUse::work,
                                                        QueueUse::dead_letters));
}

std::string page_request(int page) {
  return fmt::format("GET /api/queues?page={}&page_size=500&columns={} HTTP/1.1", page,
                     wire::kRabbitmqColumns);
}
std::string page_with(std::string_view queue) {
  return http(
      fmt::format(R"({{"page_count":3,"items":[{{"name":"{}","vhost":"/","node":"a","type":"classic",)"
                  R"("messages":4,"messages_ready":4,"messages_unacknowledged":0}}]}})",
                  queue));
}

TEST(Rabbitmq, ASlowListIsUsedAsFarAsItArrivedAndContinuedInTheNextRound) {
  auto words = broker(quorum_queue(R"("state":"running")"));
  words[page_request(1)] = page_with("first");
  words[page_request(2)] = kNoReply;
  words[page_request(3)] = page_with("third");
  TextCluster one(kRabbitmq, {words}, kUser);
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_messages", "topic", "first"), 4);
  EXPECT_EQ(one.value("quorumwatch_target_incomplete", "reason", "timeout"), 1);

  one.member(0)[page_request(1)] = kNoReply;
  one.member(0)[page_request(2)] = page_with("second");
  one.look_again();
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_messages", "topic", "second"), 4);
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_messages", "topic", "third"), 4);

  one.member(0)[page_request(1)] = page_with("first");
  one.look_again();
  EXPECT_EQ(one.value("quorumwatch_consumer_lag_messages"), 12);
  EXPECT_FALSE(one.value("quorumwatch_target_incomplete"));
}

TEST(Rabbitmq, ADeadLetterQueueIsRecognizedOnAnotherPageThanItsSource) {
  std::vector<wire::RabbitmqQueue> work(1), failed(1);
  work[0].vhost = failed[0].vhost = "/";
  work[0].name = "mail";
  work[0].dead_letter_exchange = failed[0].name = "failed";
  RabbitmqUses uses{NameFilter()};
  uses.set_bindings({{"/", "failed", "failed", ""}});
  uses.find(work, false);
  EXPECT_EQ(uses.find(failed, false).at(0), QueueUse::dead_letters);
  EXPECT_EQ(uses.find(failed, true).at(0), QueueUse::work);
}

TEST(Rabbitmq, AnAlarmIsReportedForEveryRunningNode) {
  const std::string nodes = R"({"name":"a","running":true,"mem_alarm":true,"disk_free_alarm":false},)"
                            R"({"name":"b","running":true,"mem_alarm":null},)"
                            R"({"name":"c","running":true,"mem_alarm":false,"disk_free_alarm":true},)"
                            R"({"name":"d","running":false,"mem_alarm":true})";
  const TextCluster two(kRabbitmq, {broker("", "a", nodes), broker("", "b", nodes)}, kUser);
  EXPECT_EQ(two.value("quorumwatch_alarm_active", "alarm", "memory"), 1);
  EXPECT_EQ(two.value("quorumwatch_alarm_active", "member", two.name(0)), 1);
  EXPECT_EQ(two.value("quorumwatch_alarm_active", "member", two.name(1)), std::nullopt);
  EXPECT_EQ(two.value("quorumwatch_alarm_active", "member", "c"), 1);
}

}  // namespace
}  // namespace qw::probes
