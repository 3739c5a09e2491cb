// Installations whose lists are too expensive for every probe round. A listing takes time on the test's
// clock.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <any>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "config/config.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/listings/listing_pace.hpp"
#include "probes/target.hpp"
#include "probes/wire/json_items.hpp"
#include "tests/support/cpp/round_values.hpp"
#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/systems/scripted_http.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using qw::testing::ScriptedReply;
using qw::testing::ScriptedRequest;
using ::testing::HasSubstr;

std::string join_items(int from, int to, const std::function<std::string(int)>& item) {
  std::string out;
  for (int i = from; i < to; ++i) out += (i == from ? "" : ",\n") + item(i);
  return out;
}

class Large : public ::testing::Test {
 protected:
  ~Large() override {
    target_.reset();
    run(http_.stop());
    io_.restart();
    io_.poll();
  }
  virtual ScriptedReply reply(const std::string& line) = 0;

  void watch(std::string_view system, std::string_view keys = "") {
    const auto* const kind = *std::ranges::find(probe_kinds(), system, &ProbeKind::system);
    const config::Kind table{.system = kind->system, .summary = "", .read = [kind](config::Fields& fields) {
                               return std::any(kind->read(fields));
                             }};
    const auto loaded = config::load_text(
        fmt::format("targets: [{{system: {}, name: t, members: ['{}'], {}}}]", system, http_.address(), keys),
        "test.yml", std::span(&table, 1));
    auto probe = std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(
        {.net = net_, .clock = clock_, .pool = &pool_});
    target_ = std::make_unique<Target>(TargetId{std::string(system), "t"}, std::move(probe).value(), clock_);
    next_round(0s);
  }
  /// With the default timeout, the round waits for a listing that it starts.
  void next_round(Nanoseconds after = 5s, Nanoseconds timeout = 10min) {
    clock_.ahead += after;
    first_request_ = http_.requests().size();
    run(measure(timeout));
  }
  /// Cancels a round once it has sent a request that contains `part`.
  void cancel_round_at(std::string_view part) {
    first_request_ = http_.requests().size();
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("canceled", measure(10min));
    for (bool canceled = false; tasks.size() > 0; io_.run_one()) {
      io_.restart();
      if (requests(part) > 0 && !std::exchange(canceled, true)) tasks.cancel();
    }
  }
  /// Those of the last round that contain `part`.
  std::ptrdiff_t requests(std::string_view part) const {
    return std::ranges::count_if(std::span(http_.requests()).subspan(first_request_),
                                 [part](const auto& entry) { return entry.line.contains(part); });
  }
  std::optional<double> seen(const std::string& family, std::string_view label = "",
                             std::string_view is = "") const {
    return value(round_, "quorumwatch_" + family, label, is);
  }
  std::string warnings() const {
    std::string out;
    for (const auto& warning : round_.facts->warnings) out += warning.text + "\n";
    return out;
  }

  test::AheadClock clock_;
  Round round_;

 private:
  Task<void> measure(Nanoseconds timeout) { round_ = co_await target_->measure(clock_.steady() + timeout); }
  void run(Task<void> task) {
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("test", std::move(task));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
  }

  asio::io_context io_{1};
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  async::WorkerPool pool_{1};
  qw::testing::ScriptedHttp http_{io_,
                                  [this](const ScriptedRequest& request) { return reply(request.line); }};
  std::unique_ptr<Target> target_;
  std::size_t first_request_ = 0;
};

/// Quorum queues q0, q1, ... on the nodes a, b and c, led by b. Each has one message, and q0 dead-letters
/// into q1.
class LargeRabbitmq : public Large {
 protected:
  std::string queue(int number) const {
    return fmt::format(R"({{"name":"q{}","vhost":"/","type":"quorum","node":"b","leader":"{}","state":"{}",)"
                       R"("members":["a","b","c"],"online":["a",{}"c"],"consumers":{},"messages":1,)"
                       R"("messages_ready":1,"messages_unacknowledged":0,"arguments":{{{}}}}})",
                       number, b_runs_ ? "b" : "c", number == leaderless_ ? "minority" : "running",
                       b_runs_ ? R"("b",)" : "", number == 1 ? 0 : 1,
                       number == 0 ? R"("x-dead-letter-exchange":"","x-dead-letter-routing-key":"q1")" : "");
  }
  ScriptedReply page(const std::string& line) {
    if (hangs_) return {.body = "", .hangs = true};
    if (line.contains("&name=%5Eq1"))
      return {.body = fmt::format(R"({{"page_count":1,"items":[{}]}})", deleted_ ? "" : queue(1))};
    const auto number = std::stoi(line.substr(line.find("page=") + 5));
    if (number == 1) clock_.ahead += cost_;
    const auto items = join_items((number - 1) * page_, std::min(number * page_, queues_),
                                  [this](int i) { return queue(i); });
    return {.body = fmt::format(R"({{"page_count":{},"items":[{}]}})", (queues_ + page_ - 1) / page_, items)};
  }
  ScriptedReply reply(const std::string& line) override {
    if (line.contains("/api/overview") && overloaded_) return {.status = 503, .body = ""};
    if (line.contains("/api/overview"))
      return {.body =
                  fmt::format(R"({{"node":"a","object_totals":{{"queues":{}}}}})", queues_ * 500 / page_)};
    if (line.contains("/api/nodes"))
      return {
          .body = fmt::format(
              R"([{{"name":"a","running":true}},{{"name":"b","running":{}}},{{"name":"c","running":true}}])",
              b_runs_)};
    if (line.contains("/api/vhosts") || line.contains("/api/exchanges")) return {.body = R"([{"name":"/"}])"};
    if (line.contains("/api/queues?")) return page(line);
    if (line.contains("/status") && status_hangs_) return {.body = "", .hangs = true};
    if (line.contains("/api/queues/%2F/q1?") && !deleted_) return {.body = queue(1)};
    return {.status = 404, .body = ""};
  }

  int queues_ = 120, page_ = 500, leaderless_ = -1;
  Nanoseconds cost_ = 9100ms;  ///< which makes the interval 5 minutes, even if the test itself is slow
  bool b_runs_ = true, hangs_ = false, deleted_ = false, overloaded_ = false;
  bool status_hangs_ = false;
};

TEST_F(LargeRabbitmq, AnExpensiveListingIsRareAndItsResultsStay) {
  watch("rabbitmq", "username: u");
  for (int i = 0; i < 3; ++i) {
    next_round();
    EXPECT_EQ(requests("/api/nodes"), 1);
    EXPECT_EQ(requests("/api/queues?"), 0);
    EXPECT_EQ(seen("consumer_lag_messages"), 120);
    EXPECT_EQ(seen("leaders"), 120);
    EXPECT_FALSE(seen("target_incomplete"));
  }
  EXPECT_EQ(seen("listing_interval_seconds", "part", "queues"), 300);
  EXPECT_THAT(warnings(), HasSubstr("the queues are listed only every 5m"));
  queues_ = 110;
  next_round(5min);
  next_round();
  EXPECT_EQ(seen("consumer_lag_messages"), 110);
}

TEST_F(LargeRabbitmq, AStoppedNodeLowersTheQuorumAtOnceAndRenewsTheList) {
  watch("rabbitmq", "username: u");
  b_runs_ = false;
  next_round(5s, 8s);
  EXPECT_EQ(seen("quorum_failures_tolerated", "scope", "q7"), 0);
  EXPECT_FALSE(seen("leader_absent_seconds", "scope", "q7")) << "it may have a new leader";
  for (int i = 0; i < 1000 && round_.facts->traits.listing_deferred; ++i) next_round(0s);
  EXPECT_EQ(seen("leader_claim", "member", "c"), 120);
  EXPECT_EQ(seen("leader_absent_seconds"), 0);
}

TEST_F(LargeRabbitmq, AListingThatHangsBecomesAGap) {
  watch("rabbitmq", "username: u");
  hangs_ = true;
  next_round(5min, 8s);
  EXPECT_EQ(seen("consumer_lag_messages"), 120);
  next_round(2min, 1s);
  EXPECT_TRUE(round_.success);
  EXPECT_FALSE(seen("consumer_lag_messages"));
  EXPECT_EQ(seen("target_incomplete", "reason", "timeout"), 1);
  overloaded_ = true;
  next_round();
  overloaded_ = hangs_ = false;
  next_round();
  EXPECT_EQ(requests("/api/queues?"), 0) << "a failed round does not start the listing over";
}

TEST_F(LargeRabbitmq, NoRoundDefersToAListThatACanceledRoundDropped) {
  watch("rabbitmq", "username: u");
  clock_.ahead += 5min;
  status_hangs_ = true;
  cancel_round_at("/status");
  status_hangs_ = false;
  next_round();
  EXPECT_FALSE(round_.facts->traits.listing_deferred);
  EXPECT_EQ(seen("target_incomplete", "reason", "timeout"), 1);
}

TEST_F(LargeRabbitmq, ANamedQueueCostsOneRequestAndKeepsItsPurpose) {
  watch("rabbitmq", "username: u, queues: {include: [q1]}");
  next_round();
  EXPECT_EQ(requests("/api/queues?"), 0);
  EXPECT_EQ(requests("/api/queues/%2F/q1?"), 1);
  EXPECT_EQ(seen("consumer_purpose", "kind", "dead_letters"), 1) << "by q0, which is not monitored";
  EXPECT_EQ(seen("consumer_lag_messages"), 1);
  deleted_ = true;
  next_round(5min);
  EXPECT_EQ(requests("/api/queues?"), requests("&use_regex=true&name=%5Eq1"));
  EXPECT_THAT(warnings(), HasSubstr("no queue named q1"));
}

TEST_F(LargeRabbitmq, TheLastOfManyQueuesIsSeenToLoseItsLeader) {
  queues_ = 1200;
  leaderless_ = 1199;
  watch("rabbitmq", "username: u");
  EXPECT_EQ(seen("leaders", "scope", "q1199"), 0);
  EXPECT_EQ(seen("scopes"), 1200);
  EXPECT_EQ(round_.facts->claims.size(), 3 * 400U);
}

TEST_F(LargeRabbitmq, BeyondTheLimitTheWarningNamesItAndTheRemedy) {
  queues_ = 41;
  page_ = 1;
  watch("rabbitmq", "username: u");
  EXPECT_EQ(requests("/api/queues?"), 40);
  next_round();
  EXPECT_EQ(seen("target_incomplete", "reason", "limit"), 1);
  EXPECT_THAT(warnings(), HasSubstr("first 20,000 queues are monitored: select queues by prefix"));
}

class LargeNats : public Large {
 protected:
  ScriptedReply reply(const std::string& line) override {
    if (line.contains("/varz")) return {.body = R"({"server_name":"a"})"};
    if (line.contains("/raftz") || line.contains("/routez")) return {.body = "{}"};
    std::string detail;
    if (line.contains("consumers=1")) {
      clock_.ahead += 9100ms;
      detail = join_items(0, consumers_, [](int i) {
        return fmt::format(
            R"({{"stream_name":"S","name":"c{}","num_pending":2,{:{}}"cluster":{{"leader":"{}"}}}})", i, "",
            30'000, i % 2 == 0 ? "a" : "b");
      });
    }
    return {.body = fmt::format(
                R"({{"server_id":"a","consumers":{0},"meta_cluster":{{"leader":"a","cluster_size":3}},)"
                R"("account_details":[{{"name":"$G","id":"$G","stream_detail":[{{"name":"S",)"
                R"("stream_raft_group":"S-1","cluster":{{"leader":"a"}},)"
                R"("state":{{"consumer_count":{0}}},"consumer_detail":[{1}]}}]}}]}})",
                consumers_, detail)};
  }
  int consumers_ = 1100;
};

TEST_F(LargeNats, AListOfMoreThan16MiBIsReadAndLeadersKeepTheirInterval) {
  watch("nats");
  EXPECT_EQ(requests("consumers=1&config=1&acc=%24G"), 1);
  next_round();
  EXPECT_EQ(requests("consumers=1"), 0);
  EXPECT_EQ(requests("/raftz?acc=%24G&group=S-1"), 1);
  EXPECT_EQ(seen("consumer_lag_messages"), 1100) << "2 for each of those that this server leads";
  EXPECT_EQ(seen("leaders", "scope", "S"), 1);
  EXPECT_THAT(warnings(), HasSubstr("the consumers are listed only every"));
}

TEST_F(LargeNats, BeyondTheLimitNothingIsListedAndLeadersStay) {
  consumers_ = 50'001;
  watch("nats");
  next_round();
  EXPECT_EQ(requests("consumers=1"), 0);
  EXPECT_EQ(seen("leaders", "scope", "S"), 1);
  EXPECT_EQ(seen("target_incomplete", "reason", "limit"), 1);
  EXPECT_THAT(warnings(), HasSubstr("more than 50,000"));
}

class LargeHaproxy : public Large {
 protected:
  ScriptedReply reply(const std::string& line) override {
    return {.body = line.starts_with("HEAD") ? "" : "# pxname,svname\n" + std::string(100'001, '\n')};
  }
};

TEST_F(LargeHaproxy, StatisticsBeyondTheLimitAreAGapAndNoOutage) {
  watch("haproxy");
  next_round();
  EXPECT_EQ(requests("GET"), 0);
  EXPECT_EQ(seen("member_up"), 1);
  EXPECT_EQ(seen("target_incomplete", "reason", "limit"), 1);
  EXPECT_THAT(warnings(), HasSubstr("`stats scope`"));
}

TEST(ListingPace, FollowsTheLeastOfThreeCostsAndHurriesAfterAChange) {
  const SteadyTime start(1h);
  ListingPace pace;
  pace.note_round(start, 1);
  EXPECT_TRUE(pace.is_due(start));
  pace.note_listing(start, 100ms);
  for (const auto interval : {2s, 2s, 60s}) {
    pace.note_listing(start, 3s);
    EXPECT_EQ(pace.interval(), interval);
  }
  EXPECT_FALSE(pace.is_due(start + 55s));
  EXPECT_TRUE(pace.is_due(start + 59s));
  pace.note_round(start + 5s, 2);
  EXPECT_TRUE(pace.is_due(start + 5s));
  pace.note_listing(start + 5s, 3s);
  pace.note_round(start + 10s, 3);
  EXPECT_FALSE(pace.is_due(start + 10s)) << "a node that flaps";
  EXPECT_EQ(pace.interval(), 15s);
  pace.note_round(start + 3min, 3);
  EXPECT_EQ(pace.interval(), 60s);
}

TEST(ListingPace, AListingFromBeforeAChangeDoesNotPostponeTheNext) {
  const SteadyTime start(1h);
  ListingPace pace;
  pace.note_round(start, 1);
  pace.note_round(start + 5s, 2);
  pace.note_listing(start, 4s);
  EXPECT_TRUE(pace.is_due(start + 6s));
  pace.note_listing(start + 6s, 4s);
  EXPECT_FALSE(pace.is_due(start + 11s));
}

TEST(ListingPace, AnIntervalOfMoreThanFiveMinutesIsAGap) {
  ListingPace pace;
  pace.note_listing(SteadyTime(1h), 20s);
  Facts facts;
  pace.report({.part = GapPart::queues, .things = "queues", .remedy = "select fewer"}, facts);
  EXPECT_EQ(facts.warnings.at(0).reason, GapReason::limit);
}

TEST(JsonItems, FindsTheSameItemsWhereverTheTextIsCut) {
  constexpr std::string_view kText =
      R"({"a": [1], "k": [ {"s": "]\", \\"}, {"k": [2, 3]} ], "b": {"k": []}})";
  for (std::size_t cut = 0; cut <= kText.size(); ++cut) {
    std::string items;
    wire::JsonItems splitter("k", [&items](std::size_t list, std::string_view item) -> Result<void> {
      items += fmt::format("{}={} ", list, item);
      return {};
    });
    ASSERT_TRUE(splitter.put(kText.substr(0, cut)) && splitter.put(kText.substr(cut)));
    EXPECT_EQ(items, R"(0={"s":"]\", \\"} 0={"k":[2,3]} )");
    EXPECT_EQ(splitter.finish().value(), R"({"a":[1],"k":0,"b":{"k":1}})");
  }
}

TEST(JsonItems, RefusesWhatIsCutOffOrEndless) {
  const auto ignore = [](std::size_t, std::string_view) { return Result<void>(); };
  wire::JsonItems cut_off("", ignore), endless("", ignore);
  ASSERT_TRUE(cut_off.put("[{},{}"));
  EXPECT_FALSE(cut_off.finish());
  EXPECT_EQ(endless.put(std::string(2U << 20U, '[')).error().kind(), ErrorKind::too_large);
}

}  // namespace
}  // namespace qw::probes
