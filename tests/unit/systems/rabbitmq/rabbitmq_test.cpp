#include <gmock/gmock.h>
#include "daemon/core/model/consumers.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/systems/rabbitmq/rabbitmq_listing.hpp"
#include "probes/systems/rabbitmq/rabbitmq_rejects.hpp"
#include "probes/systems/rabbitmq/rabbitmq_requirements.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"
#include "tests/unit/systems/after_stop.hpp"
#include "tests/unit/systems/held_requests.hpp"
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

TEST(Rabbitmq, AUserWithoutPermissionsGetsAWarningAndNoBacklog) {
  const TextCluster single(kRabbitmq, {broker("")}, kUser);
  EXPECT_THAT(single.warnings(), HasSubstr("can access 0 of 2 virtual hosts"));
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "reason", "permission"), 1);
  EXPECT_FALSE(single.value("quorumwatch_consumer_lag_messages"));
}

TEST(Rabbitmq, AWrongPasswordIsAFailedLogin) {
  const Words refusal{{"GET /api/overview", http("", "401 Unauthorized")}};
  const TextCluster single(kRabbitmq, {refusal}, kUser);
  EXPECT_FALSE(single.round().success);
  EXPECT_EQ(single.round().facts->unanswered.at(0).error.step(), ErrorStep::login);
  EXPECT_EQ(single.round().facts->unanswered.at(0).error.code(), "HTTP_401");
}

TEST(Rabbitmq, ANodeWhoseNodeListTimesOutIsStillUp) {
  auto words = broker("");
  words["GET /api/nodes"] = kNoReply;
  const TextCluster single(kRabbitmq, {words}, kUser);
  EXPECT_TRUE(single.round().success);
  EXPECT_TRUE(single.round().facts->unanswered.empty());
  EXPECT_TRUE(single.round().facts->views.empty());
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "part", "membership"), 1);
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "part", "queues"), 1);
  EXPECT_THAT(single.warnings(), HasSubstr("the node list times out on " + single.name(0)));
}

TEST(Rabbitmq, QueuesKeepTheirQuorumWhileTheNodeListTimesOut) {
  const auto queue = quorum_queue(
      R"("messages":0,"messages_ready":0,"messages_unacknowledged":0,"leader":"a","members":["a","b","c"],"online":["a","b","c"])");
  TextCluster single(
      kRabbitmq,
      {broker(queue, "a",
              R"({"name":"a","running":true},{"name":"b","running":true},{"name":"c","running":true})")},
      kUser);
  single.member(0)["GET /api/nodes"] = kNoReply;
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_quorum_failures_tolerated", "scope", "shop/jobs"), 1);
}

TEST(Rabbitmq, QueuesHaveTheirQuorumWhileOnlyMnesiaIsSplit) {
  const auto node = [](const std::string& self, const std::string& other) {
    return broker(
        quorum_queue(
            R"("messages":0,"messages_ready":0,"messages_unacknowledged":0,"leader":"a","members":["a","b"],"online":["a","b"])"),
        self,
        fmt::format(
            R"({{"name":"{0}","running":true,"partitions":["{1}"]}},{{"name":"{1}","running":false}})", self,
            other));
  };
  const TextCluster two(kRabbitmq, {node("a", "b"), node("b", "a")}, kUser);
  EXPECT_EQ(two.value("quorumwatch_quorum_failures_tolerated", "scope", "shop/jobs"), 0);
  EXPECT_EQ(two.value("quorumwatch_leaders", "scope", "shop/jobs"), 1);
}

TEST(Rabbitmq, QueuesAreRememberedAcrossAChangeOfMembers) {
  const auto with_depth = [](int depth) {
    return broker(quorum_queue(
        fmt::format(R"("messages":{0},"messages_ready":{0},"messages_unacknowledged":0)", depth)));
  };
  TextCluster two(kRabbitmq, {with_depth(4), {}}, kUser);
  two.member(0) = with_depth(9);
  two.set_members({0});
  two.run_round();
  EXPECT_EQ(two.round().facts->backlogs.at(0).has_grown, true);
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
    two.run_round();
    EXPECT_EQ(two.value("quorumwatch_rabbitmq_metadata_split"), 0);
    EXPECT_EQ(two.value("quorumwatch_members_down"), 1);
  }
}

TEST(Rabbitmq, DeadLettersThatNoQueueTakes) {
  const TextCluster single(
      kRabbitmq, {broker(quorum_queue(R"("messages":900,"messages_ready":0,"messages_unacknowledged":0)"))},
      kUser);
  EXPECT_EQ(single.value("quorumwatch_consumer_dead_letters", "topic", "shop/jobs"), 900);
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_messages"), 0);
}

TEST(Rabbitmq, AMessageThatWasDroppedAtTheDeliveryLimit) {
  const TextCluster single(
      kRabbitmq,
      {broker(
          quorum_queue(R"("messages":0,"messages_ready":0,"messages_unacknowledged":0,"delivery_limit":20,)"
                       R"("message_stats":{"ack":7,"deliver_get":28,"redeliver":20})"))},
      kUser);
  EXPECT_EQ(single.value("quorumwatch_rabbitmq_dropped_messages"), 1);
  EXPECT_THAT(single.warnings(), HasSubstr("set a dead-letter exchange"));
}

TEST(Rabbitmq, WithoutStatisticsTheDepthIsUnknown) {
  const TextCluster single(kRabbitmq, {broker(quorum_queue(R"("state":"running")"))}, kUser);
  EXPECT_FALSE(single.value("quorumwatch_consumer_lag_messages"));
  EXPECT_THAT(single.warnings(), HasSubstr("disable_stats"));
  EXPECT_FALSE(single.value("quorumwatch_target_incomplete")) << "a new queue looks the same at first";
}

TEST(Rabbitmq, BehindABalancerMembersHaveTheNamesOfTheirNodes) {
  const std::string nodes = R"({"name":"a","running":true},{"name":"b","running":true})";
  const auto queue = quorum_queue(R"("leader":"a","members":["a","b"],"online":["a","b"])");
  TextCluster single(kRabbitmq, {broker(queue, "a", nodes)}, kUser);
  single.member(0) = broker(queue, "b", nodes);
  single.member(0)["GET /api/queues/quorum/shop/jobs/status HTTP/1.1"] =
      http(R"([{"Node Name":"a","Commit Index":46},{"Node Name":"b","Commit Index":40}])");
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_leader_claim", "member", "a"), 1);
  EXPECT_EQ(single.value("quorumwatch_leader_elections_total"), 0);
  EXPECT_EQ(TextCluster(kRabbitmq, {single.member(0)}, kUser)
                .value("quorumwatch_replication_lag_entries", "member", "b"),
            6);
}

TEST(Rabbitmq, DelayedRetriesAreNotDeadLetters) {
  const TextCluster single(
      kRabbitmq,
      {broker(
          quorum_queue(R"("messages":9,"messages_ready":0,"messages_unacknowledged":0,"messages_dlx":2)"))},
      kUser);
  EXPECT_EQ(single.value("quorumwatch_consumer_dead_letters"), 2);
}

TEST(Rabbitmq, ACrashedQueueHasAStatusAndHidesNoOthers) {
  const TextCluster single(
      kRabbitmq, {broker(R"({"name":"jobs","vhost":"/","node":"a","type":"classic","state":"crashed"})")},
      kUser);
  EXPECT_EQ(single.value("quorumwatch_consumer_status", "status", "leaderless"), 1);
  EXPECT_FALSE(single.value("quorumwatch_target_incomplete"));
}

TEST(Rabbitmq, CountersAreUnknownIfNoDeliveryWasCounted) {
  const TextCluster single(
      kRabbitmq,
      {broker(quorum_queue(
          R"("messages":9,"messages_ready":4,"messages_unacknowledged":5,"messages_details":{})"))},
      kUser);
  EXPECT_EQ(single.round().facts->backlogs.at(0).done, std::nullopt);
}

/// Queues that are each bound to an exchange of the same name.
class RabbitmqPurposes : public ::testing::Test {
 protected:
  wire::RabbitmqQueue& add(const std::string& name, std::optional<std::string> dead_letters_to = std::nullopt,
                           std::optional<std::uint64_t> ttl = std::nullopt) {
    auto& queue = queues_.emplace_back();
    queue.vhost = "/";
    queue.name = name;
    queue.dead_letter_exchange = std::move(dead_letters_to);
    queue.ttl = ttl;
    bindings_.push_back({"/", name, name, ""});
    return queue;
  }
  /// Takes the queues that were added. A guess ends with "?".
  std::string purposes(bool complete = true) {
    uses_.set_bindings(bindings_);
    std::string out;
    const auto had_consumer = [](const std::string& topic) { return topic == "remembered"; };
    for (const auto& [use, basis] : uses_.find(std::exchange(queues_, {}), had_consumer, complete))
      out += fmt::format("{}{}{}", out.empty() ? "" : " ", purpose_name(use),
                         basis == UseBasis::stated ? "" : "?");
    return out;
  }

 private:
  RabbitmqUses uses_{QueueOptions{.detail = {}, .worked = *NameFilter::make({}, rabbitmq_parked_names())}};
  RabbitmqQueueList queues_;
  std::vector<wire::RabbitmqBinding> bindings_;
};

TEST_F(RabbitmqPurposes, InACircleOfRetriesTheWorkQueueStillNeedsConsumers) {
  add("remembered", "again");
  add("again", "remembered");
  add("never-started", "once-more");
  add("once-more", "never-started", 9000);
  add("mail", "graveyard");
  add("graveyard");
  EXPECT_EQ(purposes(), "work delay? work delay? work dead_letters?");
}

TEST_F(RabbitmqPurposes, AQueueThatDeadLettersIntoADeadLetterQueueIsAWorkQueue) {
  add("orders", "orders.dlq");
  add("orders.dlq").consumers = 1;
  add("mails", "mails.dlq", 86'400'000);
  add("mails.dlq");
  EXPECT_EQ(purposes(), "work dead_letters? work dead_letters?");
  add("by-policy", "graveyard", 60'000);
  add("graveyard", "graveyard", 60'000).consumers = 1;
  EXPECT_EQ(purposes(), "work dead_letters?");
}

TEST_F(RabbitmqPurposes, WeakEvidenceOfADelayGivesAnUncertainWorkQueue) {
  add("mails", "remembered", 86'400'000);
  add("30s", "remembered", 30'000);
  add("nsb.v2.delay-level-12", "unbound", 4'096'000);
  add("remembered");
  EXPECT_EQ(purposes(), "work? delay? delay? work");
}

TEST_F(RabbitmqPurposes, ErrorQueuesAreRecognizedByName) {
  for (const auto* name : {"error", "orders_error", "orders.error", "orders.failed", "dlq.orders",
                           "ordersDLQ", "orders.dead-letter-queue", "orders.XQ"}) {
    add(name);
    EXPECT_EQ(purposes(), "dead_letters?") << name;
  }
  for (const auto* name : {"terror", "error-reports", "deadline", "orders.xq"}) {
    add(name);
    EXPECT_EQ(purposes(), "work") << name;
  }
}

TEST_F(RabbitmqPurposes, ADisposableQueueIsAReplyQueueOrUncertain) {
  auto& celery = add("results");
  celery.auto_delete = celery.expires = true;
  add("reply_0f1e").expires = true;
  add("orders").auto_delete = true;
  EXPECT_EQ(purposes(), "reply? reply? work?");
}

TEST_F(RabbitmqPurposes, PartOfANameDoesNotSilenceAWorkQueue) {
  add("email_scheduler", "unbound");
  add("send-reply-emails").expires = true;
  add("jobs.1b4e28ba-2fa1-11d2-883f-0016d3cca427").expires = true;
  EXPECT_EQ(purposes(), "work work? work?");
}

TEST_F(RabbitmqPurposes, AnExpiringWorkQueueHasADeadLetterQueueToo) {
  add("remembered", "graveyard").expires = true;
  add("graveyard");
  EXPECT_EQ(purposes(), "work? dead_letters?");
}

TEST_F(RabbitmqPurposes, ReadingARetryQueueLeavesItsTargetAWorkQueue) {
  add("retry", "orders", 9000).done = 1;
  add("orders");
  EXPECT_EQ(purposes(), "work work");
}

TEST_F(RabbitmqPurposes, ADeadLetterQueueIsRecognizedOnAnotherPageThanItsSource) {
  add("graveyard");
  purposes(false);
  add("mail", "graveyard");
  purposes(false);
  add("graveyard");
  EXPECT_EQ(purposes(false), "dead_letters?");
  add("graveyard");
  EXPECT_EQ(purposes(true), "work");
}

class RabbitmqRejected : public ::testing::Test {
 protected:
  /// Polls every 5 s. Before each poll, this many messages are published and delivered, and some
  /// acknowledged.
  void pass(int polls, std::uint64_t delivered, std::uint64_t done) {
    for (int i = 0; i < polls; ++i) {
      queue_.published = queue_.published.value_or(0) + delivered;
      queue_.delivered += delivered;
      queue_.done = queue_.done.value_or(0) + done;
      rejects_.observe(queue_, std::nullopt, now_ += std::chrono::seconds(5));
    }
  }
  wire::RabbitmqQueue queue_;
  RabbitmqRejects rejects_;
  SteadyTime now_;
};

TEST_F(RabbitmqRejected, TheCountIsALowerBoundThatBecomesExact) {
  pass(1, 0, 0);
  pass(20, 100, 90);
  EXPECT_THAT(rejects_.dropped(), ::testing::AllOf(::testing::Gt(100U), ::testing::Le(200U)));
  pass(20, 0, 0);
  EXPECT_EQ(rejects_.dropped(), 200U);
  queue_.dead_letter_exchange = "failed";
  pass(1, 7, 0);
  pass(20, 0, 0);
  EXPECT_EQ(rejects_.failed(), 7U);
}

TEST_F(RabbitmqRejected, LateStatisticsAndRequeuedMessagesAreNotCounted) {
  pass(1, 0, 0);
  pass(1, 500, 0);
  pass(11, 0, 0);
  pass(1, 0, 500);
  pass(20, 0, 0);
  queue_.messages = queue_.ready = 1000;
  pass(1, 1000, 0);
  pass(50, 0, 0);
  EXPECT_EQ(rejects_.dropped(), 0U);
}

TEST_F(RabbitmqRejected, HeldMessagesAreNotCountedWhenTheDepthLagsBehindTheDeliveries) {
  pass(5, 50, 50);
  for (std::uint64_t poll = 0; poll < 100; ++poll) {
    queue_.messages = queue_.unacknowledged = (50 * poll) + 10;
    pass(1, 50, 0);
  }
  EXPECT_EQ(rejects_.dropped(), 0U);
}

TEST_F(RabbitmqRejected, MessagesThatAStoppedConsumerHeldAreNotCountedWhileTheQueueGrows) {
  pass(1, 0, 0);
  queue_.messages = queue_.unacknowledged = 100;
  pass(1, 100, 0);
  queue_.unacknowledged = 0;
  for (std::uint64_t poll = 0; poll < 100; ++poll) {
    queue_.messages = 100 + (50 * poll) + 10;
    queue_.published = 100 + (50 * (poll + 1));
    pass(1, 0, 0);
  }
  EXPECT_EQ(rejects_.dropped(), 0U);
}

TEST_F(RabbitmqRejected, AConsumerThatRejectsEveryMessageIsCountedWithinHalfAMinute) {
  pass(1, 0, 0);
  pass(6, 1, 0);
  EXPECT_GT(rejects_.dropped(), 0U);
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

TEST(Rabbitmq, ASlowListIsUsedAsFarAsItArrived) {
  auto words = broker(quorum_queue(R"("state":"running")"));
  words[page_request(1)] = page_with("first");
  words[page_request(2)] = kNoReply;
  words[page_request(3)] = page_with("third");
  TextCluster single(kRabbitmq, {words}, kUser);
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_messages", "topic", "first"), 4);
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "reason", "timeout"), 1);

  single.member(0)[page_request(2)] = page_with("second");
  single.run_round();
  EXPECT_EQ(single.value("quorumwatch_consumer_lag_messages"), 12);
  EXPECT_FALSE(single.value("quorumwatch_target_incomplete"));
}

TEST(Rabbitmq, APlainNameThatMatchesNoQueueIsReported) {
  const TextCluster single(kRabbitmq, {broker(quorum_queue(R"("state":"running")"))},
                           "username: u, queues: {include: [shop/jobs, mails, 'tmp-.*']}");
  EXPECT_EQ(single.value("quorumwatch_target_incomplete", "reason", "missing"), 1);
  EXPECT_THAT(single.warnings(), HasSubstr("no queue named mails:"));
  const TextCluster hidden(kRabbitmq, {broker("")}, "username: u, queues: {include: [shop/jobs, mails]}");
  EXPECT_FALSE(hidden.value("quorumwatch_target_incomplete", "reason", "missing")) << "a permission is";
}

TEST(Rabbitmq, TheBrokersFilterCoversEveryVirtualHost) {
  EXPECT_EQ(rabbitmq_name_regex({"orders", "shop/jobs"}, {"/", "shop"}), "^jobs|^orders|^shop/jobs");
  EXPECT_EQ(rabbitmq_name_regex({"sho"}, {"/", "shop"}), "") << "sho.* matches every queue of shop";
  EXPECT_EQ(rabbitmq_name_regex({"shop/"}, {"/", "shop"}), "");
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

TEST(Rabbitmq, AStoppedVirtualHostRefusesWrites) {
  auto node = broker("");
  node["GET /api/health/checks/virtual-hosts HTTP/1.1"] =
      http(R"({"status":"failed","virtual-hosts":["shop"]})", "503 Unavailable");
  const TextCluster single(kRabbitmq, {node}, kUser);
  EXPECT_TRUE(single.value("quorumwatch_service_outage_seconds", "operation", "write"));
  EXPECT_THAT(std::ranges::find(single.round().facts->service, true, &ServiceResult::reported)->reason,
              HasSubstr("shop"));
}

TEST(Rabbitmq, TheWriteCheckNeedsARoutedMessageAndItsQueueIsNotMonitored) {
  const std::string publish = "POST /api/exchanges/quorumwatch/quorumwatch.write_check/publish HTTP/1.1";
  auto node = broker(
      R"({"name":"quorumwatch.write_check","vhost":"/","type":"quorum","messages":1,"messages_ready":1})");
  node[publish] = http(R"({"routed":true})");
  TextCluster single(kRabbitmq, {node}, "username: u, write_check: true");
  EXPECT_EQ(single.value("quorumwatch_service_up", "operation", "write"), 1);
  EXPECT_TRUE(single.round().facts->backlogs.empty());
  single.member(0)[publish] = http(R"({"routed":false})");
  single.run_round();
  EXPECT_THAT(single.warnings(), HasSubstr("no queue is bound"));
}

TEST(Rabbitmq, AQueueInASharedVirtualHostIsUsedUntilItDeadLetters) {
  const std::string lookup = "GET /api/queues/%2F/quorumwatch.write_check";
  const std::string queue = R"({"name":"quorumwatch.write_check","vhost":"/","type":"quorum","messages":1)";
  auto node = broker("");
  node[lookup] = http(queue + "}");
  node["POST /api/exchanges/%2F/quorumwatch.write_check/publish HTTP/1.1"] = http(R"({"routed":true})");
  TextCluster cluster(kRabbitmq, {node}, "username: u, write_check: {vhost: /}");
  EXPECT_EQ(cluster.value("quorumwatch_service_up", "operation", "write"), 1);

  cluster.member(0)[lookup] =
      http(queue + R"(,"effective_policy_definition":{"dead-letter-exchange":"failed"}})");
  cluster.run_round();
  EXPECT_THAT(cluster.warnings(), HasSubstr("dead-letters every message to the exchange 'failed'"));
  EXPECT_EQ(cluster.value("quorumwatch_target_incomplete", "part", "write_check"), 1);
}

TEST(Rabbitmq, UnacknowledgedCeleryTasksAreScheduledWhileNoneIsReady) {
  const auto are_scheduled = [](std::string_view name, int ready) {
    const auto queue = fmt::format(R"({{"name":"{}","vhost":"/","node":"a","type":"classic","consumers":1,)"
                                   R"("messages":{},"messages_ready":{},"messages_unacknowledged":3}})",
                                   name, ready + 3, ready);
    const TextCluster single(kRabbitmq, {broker(queue)}, kUser);
    return single.round().facts->backlogs.at(0).consumer_is_waiting;
  };
  EXPECT_TRUE(are_scheduled("celery", 0));
  EXPECT_FALSE(are_scheduled("celery", 1));
  EXPECT_FALSE(are_scheduled("orders", 0));
}

std::string after_stop_of_a(const std::string& queues, int uptime_of_c = 900'000) {
  const auto nodes = fmt::format(
      R"({{"name":"a","running":true,"uptime":900000}},{{"name":"b","running":true,"uptime":900000}},)"
      R"({{"name":"c","running":true,"uptime":{}}})",
      uptime_of_c);
  TextCluster three(
      kRabbitmq, {broker(queues, "a", nodes), broker(queues, "b", nodes), broker(queues, "c", nodes)}, kUser);
  return after_stop_in(three, {0});
}

TEST(Rabbitmq, EveryKindOfQueueMustSurviveAStop) {
  const auto healthy = quorum_queue(R"("leader":"a","members":["a","b","c"],"online":["a","b","c"])");
  const auto on_a = [](const std::string& more) {
    return R"({"name":"q","vhost":"/","node":"a",)" + more + "}";
  };
  EXPECT_THAT(after_stop_of_a(healthy), is_answer("yes"));
  EXPECT_THAT(after_stop_of_a(healthy, 5000), is_answer("no", "not in sync"));
  EXPECT_THAT(after_stop_of_a(on_a(R"("type":"stream","members":["a","b","c"],"online":["a","b"])")),
              is_answer("no", "quorum"));
  EXPECT_THAT(after_stop_of_a(on_a(R"("type":"classic")")), is_answer("no", "classic queue"));
  EXPECT_THAT(after_stop_of_a(on_a(R"("type":"classic","exclusive":true)")), is_answer("yes"));
  EXPECT_THAT(after_stop_of_a(on_a(R"("slave_nodes":["b"],"synchronised_slave_nodes":[])")), is_answer("no"));
  EXPECT_THAT(after_stop_of_a(on_a(R"("slave_nodes":["b"],"synchronised_slave_nodes":["b"])")),
              is_answer("yes"));
  EXPECT_THAT(after_stop_of_a(""), is_answer("unknown", "set_permissions"));
}

TEST(Rabbitmq, ManyQueuesBecomeFewRequirements) {
  RabbitmqListing listing;
  listing.vhosts = std::make_shared<RabbitmqVhosts>();
  auto queue = wire::parse_rabbitmq_queue(quorum_queue(R"("members":["a","b"],"online":["a","b"])")).value();
  for (int i = 0; i < 20'000; ++i) {
    queue.name = std::to_string(i);
    listing.queues.push_back(queue);
  }
  const auto requirements = rabbitmq_queue_requirements(listing);
  ASSERT_EQ(requirements.size(), 1U);
  EXPECT_EQ(requirements[0].more_scopes, 19'999U);
}

TEST(Rabbitmq, NodesThatWaitForALostPeerAreUpAndOnlyAMinorityLacksItsQuorum) {
  const Words waiting{{"GET /api/overview", kNoReply}, {"GET /api/whoami HTTP/1.1", http("{}")}};
  TextCluster three(kRabbitmq, {waiting, waiting, {}}, kUser);
  EXPECT_EQ(three.round().facts->unanswered.size(), 1U);
  EXPECT_FALSE(three.value("quorumwatch_quorum_failures_tolerated"));
  EXPECT_EQ(three.value("quorumwatch_target_incomplete", "part", "membership"), 1);

  three.member(1).clear();
  three.run_round();
  EXPECT_TRUE(three.round().success);
  EXPECT_EQ(three.value("quorumwatch_quorum_failures_tolerated"), -1);
}

TEST(Rabbitmq, AVirtualHostAtItsConnectionLimitOnlyLacksHeadroom) {
  auto node = broker("");
  node["GET /api/vhost-limits HTTP/1.1"] = http(R"([{"vhost":"/","value":{"max-connections":-1}},)"
                                                R"({"vhost":"closed","value":{"max-connections":0}},)"
                                                R"({"vhost":"shop","value":{"max-connections":4}}])");
  node["GET /api/vhosts/shop/connections"] = http("[{},{},{},{}]");
  TextCluster single(kRabbitmq, {node}, kUser);
  const auto refusals = [&single] {
    return std::ranges::count(single.round().facts->service, ServiceOutcome::refused,
                              &ServiceResult::outcome);
  };
  EXPECT_EQ(single.value("quorumwatch_headroom_ratio", "name", "shop"), 0);
  EXPECT_EQ(refusals(), 0);
}

TEST(Rabbitmq, ANodeIsUpWhileAnOptionalRequestHangs) {
  auto replies = broker("");
  replies["GET /api/whoami HTTP/1.1"] = http("{}");
  expect_up_while_each_request_hangs(kRabbitmq, replies, {"GET /api/whoami"}, kUser);
}

TEST(Rabbitmq, ReportsThePublishersTimestampOfTheFirstMessage) {
  const auto timestamp_with = [](const std::string& value) {
    const auto queue = quorum_queue(
        R"("messages":3,"messages_ready":3,"messages_unacknowledged":0,"head_message_timestamp":)" + value);
    return TextCluster(kRabbitmq, {broker(queue)}, kUser)
        .value("quorumwatch_consumer_oldest_message_timestamp_seconds", "topic", "shop/jobs");
  };
  EXPECT_EQ(timestamp_with("1700000000"), 1'700'000'000);
  EXPECT_FALSE(timestamp_with("null"));
  EXPECT_FALSE(timestamp_with(R"("")"));
}

TEST(Rabbitmq, ANodeWhoseNodeListWaitsForTwoFrozenPeersLacksItsQuorum) {
  auto waiting = broker("");
  waiting["GET /api/nodes"] = kNoReply;
  EXPECT_EQ(TextCluster(kRabbitmq, {waiting, {}, {}}, kUser).value("quorumwatch_quorum_failures_tolerated"),
            -1);
  EXPECT_FALSE(
      TextCluster(kRabbitmq, {broker(""), {}, {}}, kUser).value("quorumwatch_quorum_failures_tolerated"));
}

TEST(Rabbitmq, OnlyAFullQueueThatRejectsMessagesRefusesWritesAndIsNoOutage) {
  const auto refuses = [](int ready, const std::string& arguments) {
    const auto queue = quorum_queue(fmt::format(
        R"("messages":{0},"messages_ready":{0},"messages_unacknowledged":0,"message_bytes_ready":{0}00,"arguments":{{{1}}})",
        ready, arguments));
    const TextCluster single(kRabbitmq, {broker(queue)}, kUser);
    EXPECT_FALSE(single.value("quorumwatch_service_outage_seconds"));
    return single.value("quorumwatch_service_up", "operation", "write") == 0;
  };
  EXPECT_TRUE(refuses(20, R"("x-max-length":20,"x-overflow":"reject-publish")"));
  EXPECT_TRUE(refuses(20, R"("x-max-length-bytes":2050,"x-overflow":"reject-publish-dlx")"));
  EXPECT_FALSE(refuses(15, R"("x-max-length":20,"x-max-length-bytes":2050,"x-overflow":"reject-publish")"));
  EXPECT_FALSE(refuses(20, R"("x-max-length":20)"));
}

TEST(Rabbitmq, ChannelsWithUnconfirmedMessagesWaitUntilOneIsConfirmed) {
  const std::string totals = "GET /api/overview?columns=message_stats,queue_totals.messages HTTP/1.1";
  auto node = broker("");
  node[totals] = http(R"({"message_stats":{"publish":12,"confirm":10}})");
  node["GET /api/channels"] =
      http(R"({"items":[{"messages_unconfirmed":1},{"messages_unconfirmed":1},{"messages_unconfirmed":0}]})");
  TextCluster single(kRabbitmq, {node}, kUser);
  single.run_round();
  EXPECT_EQ(single.round().facts->pending_work.at(0).waiting, 2U);
  single.member(0)[totals] = http(R"({"message_stats":{"publish":13,"confirm":11}})");
  single.run_round();
  EXPECT_EQ(single.round().facts->pending_work.at(0).waiting, 0U);
}

TEST(Rabbitmq, AUserAtItsConnectionLimitIsNoOutage) {
  auto node = broker("");
  node["GET /api/user-limits HTTP/1.1"] =
      http(R"([{"user":"app","value":{"max-connections":2}},{"user":"u","value":{"max-connections":1}}])");
  node["GET /api/connections/username/app"] = node["GET /api/connections/username/u"] = http("[{},{}]");
  const TextCluster single(kRabbitmq, {node}, kUser);
  EXPECT_EQ(single.value("quorumwatch_headroom_ratio", "name", "user app"), 0);
  EXPECT_FALSE(single.value("quorumwatch_service_up", "operation", "read"));
  EXPECT_FALSE(single.value("quorumwatch_service_outage_seconds"));
}

TEST(Rabbitmq, ARunbookGetsTheVirtualHostOfAQueueWithASlash) {
  const TextCluster single(
      kRabbitmq, {broker(R"({"name":"orders/new","vhost":"/","node":"a","type":"classic"})")}, kUser);
  const RunbookSubject subject{.labels = {{"topic", "orders/new"}},
                               .round = RoundPtr(RoundPtr(), &single.round())};
  RunbookVariables variables("$RABBITMQ_VHOST $RABBITMQ_QUEUE", subject);
  kRabbitmq.runbook_variables(variables);
  EXPECT_THAT(variables.take().connection,
              ::testing::AllOf(HasSubstr("RABBITMQ_VHOST='/'"), HasSubstr("RABBITMQ_QUEUE='orders/new'")));
}

}  // namespace
}  // namespace qw::probes
