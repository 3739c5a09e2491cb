// Discovery against a scripted API server, for the replies that a real one cannot be made to send on request.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <any>
#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <deque>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "daemon/targets/discovery/watch.hpp"
#include "tests/unit/config/scratch_folder.hpp"
#include "tests/unit/core/net/loopback.hpp"
#include "tests/unit/targets/discovery/pod_json.hpp"
#include "tests/unit/targets/discovery/support.hpp"

namespace qw::members {
namespace {

using test::event_json;
using test::page_json;
using test::pod_json;
using test::Texts;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr std::string_view kToken = "a-token-that-must-stay-secret";

/// The replies in turn, and the requests that got them. Without a reply, the server does not respond.
struct ApiScript {
  std::deque<std::string> replies;
  Texts requests;
};
ApiScript api;

Task<void> play_api(std::shared_ptr<net::test::Script> /*script*/, net::test::tcp::socket socket) {
  while (true) {
    std::string request;
    const bool received = co_await net::test::read_request(socket, request);
    if (!received) co_return;
    api.requests.push_back(request);
    if (api.replies.empty()) continue;
    const auto reply = std::move(api.replies.front());
    api.replies.pop_front();
    co_await asio::async_write(socket, asio::buffer(reply), asio::as_tuple(asio::use_awaitable));
  }
}

std::string http_reply(unsigned status, std::string_view body) {
  return fmt::format("HTTP/1.1 {} X\r\nContent-Length: {}\r\n\r\n{}", status, body.size(), body);
}

/// A watch that sends these events and stays open.
std::string open_watch(std::string_view events) {
  return fmt::format("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n", events.size(),
                     events);
}

std::any read_toy_with_password(config::Fields& fields) {
  config::SecretFile password;
  fields.optional("password_file", &password, "");
  return test::read_toy(fields);
}

class PodDiscoveryTest : public net::test::LoopbackTest {
 protected:
  void SetUp() override {
    api = {};
    directory_.write("token", std::string(kToken));
    server_ = std::make_unique<net::test::Server>(loop(), play_api);
    resolver_ = std::make_unique<net::Resolver>(loop().executor(), net::Resolver::Options());
    const auto on_bug = [](std::string_view, const std::string& what) { ADD_FAILURE() << what; };
    tasks_ = std::make_unique<async::TaskGroup>(loop().executor(), on_bug);
    watch_ = std::make_unique<Watch>(
        Tools{.clock = clock_, .resolver = *resolver_, .pool = *pool_, .disk = *pool_},
        Watch::Told{
            .changed = [](const TargetId&, const config::FoundPlan&,
                          std::uint64_t) { return Result<void>(); },
            .news = [this](const News& change) { changes_.push_back(change.id.name + ": " + change.text); },
            .on_bug = on_bug});
  }
  void TearDown() override {
    tasks_->cancel();
    loop().run(stop(*tasks_, *watch_));
    watch_.reset();
    tasks_.reset();
    resolver_.reset();
    pool_.reset();
    server_.reset();
    LoopbackTest::TearDown();
  }
  static Task<bool> stop(async::TaskGroup& tasks, Watch& watch) {
    co_await tasks.join();
    co_await watch.stop();
    co_return true;
  }

  /// A target with these further keys in `kubernetes` and in itself.
  std::string entry(std::string_view name, std::string_view source, std::string_view keys = "") const {
    return fmt::format(
        "- {{system: toy, name: {}, members: {{kubernetes: {{namespace: shop, api_server: 'http://{}', "
        "token_file: token, {}}}}}, {}}}\n",
        name, server_->address().print(), source, keys);
  }
  void take(const std::string& entries) {
    static const std::array<config::Kind, 1> kKinds{
        {{.system = "toy", .summary = "", .read = read_toy_with_password}}};
    auto loaded = config::load_text("targets:\n" + entries, directory_.write("qw.yml", ""), kKinds);
    ASSERT_TRUE(loaded.problems.empty()) << loaded.problems.front().print();
    config_ = std::move(loaded.config);
    discover();
  }
  void discover() { watch_->adopt(loop().run(watch_->prepare(config_))); }
  static Task<void> no_templates() { co_return; }
  void run() { tasks_->spawn("watch", watch_->run(no_templates)); }

  Texts targets() const {
    Texts out;
    for (const auto& target : config_.targets) {
      out.push_back(target.common.name);
      for (const auto& member : std::any_cast<Texts>(target.plan)) out.back() += " " + member;
    }
    return out;
  }

  config::ScratchFolder directory_;
  SystemClock clock_;
  std::unique_ptr<async::WorkerPool> pool_ = std::make_unique<async::WorkerPool>(1);
  std::unique_ptr<net::test::Server> server_;
  std::unique_ptr<net::Resolver> resolver_;
  std::unique_ptr<async::TaskGroup> tasks_;
  std::unique_ptr<Watch> watch_;
  config::Config config_;
  Texts changes_;
};

TEST_F(PodDiscoveryTest, ListsAllPagesAndThenWatchesFromTheirVersion) {
  api.replies = {http_reply(200, page_json(pod_json("a-1", "10.0.0.1"), "x/y")),
                 http_reply(200, page_json("", "z")), http_reply(200, page_json(pod_json("a-2", "10.0.0.2"))),
                 open_watch(event_json("MODIFIED", pod_json("a-2", "10.0.0.9")) +
                            event_json("DELETED", pod_json("a-1", "10.0.0.1")))};
  take(entry("a", "selector: 'app in (a, b)', port: 9"));
  EXPECT_THAT(targets(), ElementsAre("a a-1:9 a-2:9"));
  run();
  ASSERT_TRUE(loop().until([&] { return !changes_.empty(); }));
  EXPECT_THAT(changes_, ElementsAre("a: a-2:9 (a-1:9 is gone, a-2 is now at 10.0.0.9 on node-a)"));
  EXPECT_THAT(api.requests,
              ElementsAre(AllOf(HasSubstr("/namespaces/shop/pods?labelSelector=app%20in%20%28a%2C%20b%29&"),
                                HasSubstr(fmt::format("Authorization: Bearer {}\r\n", kToken))),
                          HasSubstr("&continue=x%2Fy "), HasSubstr("&continue=z "),
                          AllOf(HasSubstr("watch=true"), HasSubstr("resourceVersion=7&"))));
}

TEST_F(PodDiscoveryTest, AnExpiredResourceVersionIsNoFailure) {
  api.replies = {http_reply(200, page_json(pod_json("a-1", "10.0.0.1"))),
                 open_watch(event_json("ERROR", R"({"kind":"Status","reason":"Expired","code":410})")),
                 http_reply(200, page_json(pod_json("a-2", "10.0.0.2")))};
  take(entry("a", "selector: app=a"));
  run();
  ASSERT_TRUE(loop().until([&] { return !changes_.empty(); }));
  EXPECT_THAT(changes_, ElementsAre("a: a-2:7 (a-2:7 is new, a-1:7 is gone)"));
}

TEST_F(PodDiscoveryTest, AListThatFailsHalfwayLosesNoMember) {
  api.replies = {http_reply(200, page_json(pod_json("a-1", "10.0.0.1"))), http_reply(410, "{}"),
                 http_reply(200, page_json(pod_json("a-2", "10.0.0.2"), "x")), http_reply(410, "{}")};
  take(entry("a", "selector: app=a"));
  run();
  ASSERT_TRUE(loop().until([&] { return !changes_.empty(); }));
  EXPECT_THAT(changes_, ElementsAre(HasSubstr("HTTP 410")));
  discover();
  EXPECT_THAT(targets(), ElementsAre("a a-1:7"));
}

TEST_F(PodDiscoveryTest, ARefusedWatchNamesItsCauseWithoutTheToken) {
  api.replies = {http_reply(200, page_json(pod_json("a-1", "10.0.0.1"))),
                 http_reply(403, fmt::format(R"({{"message":"{} cannot watch"}})", kToken))};
  take(entry("a", "selector: app=a"));
  run();
  ASSERT_TRUE(loop().until([&] { return !changes_.empty(); }));
  EXPECT_THAT(changes_.front(),
              AllOf(HasSubstr("HTTP 403: *** cannot watch; grant"), Not(HasSubstr(kToken))));
  EXPECT_THAT(watch_->standings().front().reasons, ElementsAre("permission"));
  EXPECT_EQ(watch_->standings().front().found, 1U);
}

TEST_F(PodDiscoveryTest, OneGroupsMissingPasswordAffectsNoOther) {
  api.replies = {http_reply(200, page_json(pod_json("a-1", "10.0.0.1") + "," + pod_json("b-1", "10.0.0.2")))};
  const auto password = directory_.write("passwords/a", "x");
  take(entry("all", "group_by: cluster", "password_file: passwords/$(group)"));
  EXPECT_THAT(targets(), ElementsAre("a a-1:7"));
  EXPECT_THAT(changes_, ElementsAre(AllOf(HasSubstr("all: cluster=b: "), HasSubstr("passwords/b"))));

  directory_.write("passwords/b", "x");
  std::filesystem::remove(password);
  discover();
  EXPECT_THAT(targets(), ElementsAre("a a-1:7", "b b-1:7"));
  EXPECT_THAT(changes_.back(), HasSubstr("all: cluster=a: "));
  EXPECT_EQ(api.requests.size(), 1U);
}

TEST_F(PodDiscoveryTest, AWrittenTargetReplacesItsGroupButAnUnrelatedOneIsAConflict) {
  const auto page =
      http_reply(200, page_json(pod_json("a-1", "10.0.0.1") + "," + pod_json("b-1", "10.0.0.2")));
  api.replies = {page, page};
  take(entry("all", "group_by: cluster") + entry("a", "selector: app=a, port: 9") +
       "- {system: toy, name: b, members: [elsewhere]}\n");
  EXPECT_THAT(targets(), ElementsAre("a a-1:9 b-1:9", "b elsewhere"));
  EXPECT_THAT(changes_, ElementsAre(HasSubstr("all: cluster=b: another toy target is named b")));
}

TEST_F(PodDiscoveryTest, ATemplateThatMatchesNothingFails) {
  api.replies = {http_reply(200, page_json(""))};
  take(entry("shop-$(group)", "group_by: cluster"));
  EXPECT_THAT(changes_, ElementsAre("shop-*: no Pod in namespace shop has the label cluster"));
  EXPECT_THAT(watch_->standings().front().reasons, ElementsAre("no_pods"));
}

}  // namespace
}  // namespace qw::members
