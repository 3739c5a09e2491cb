#include <gtest/gtest.h>

#include "probes/systems/elasticsearch/elasticsearch_service.hpp"
#include "tests/unit/systems/scripted_http.hpp"

namespace qw::probes::elasticsearch {
namespace {

class FrozenNode : public ::testing::Test {
 protected:
  void finish(Task<void> task) {
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    tasks.spawn("test", std::move(task));
    while (tasks.size() > 0) io_.run_one();
  }
  /// Each write has a connection limit of its own, because a real node closes the connections that we give
  /// up.
  Task<void> expect_write(ServiceOutcome expected, Nanoseconds timeout) {
    const auto result = co_await check_write(node_.clone(), std::make_shared<WritePrivileges>(), held_,
                                             clock_.steady() + timeout);
    EXPECT_EQ(result.outcome, expected) << result.reason;
  }
  void write_until_held() {
    for (int i = 0; i < 6; ++i)
      finish(expect_write(ServiceOutcome::unavailable, std::chrono::milliseconds(100)));
    EXPECT_EQ(server_.requests().size(), 2U);
    reply_ = {};
  }
  void TearDown() override {
    held_.reset();
    finish(server_.stop());
  }

  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  ProbeContext context_{.net = net_, .clock = clock_};
  qw::testing::ScriptedReply reply_;
  qw::testing::ScriptedHttp server_{io_, [this](const auto&) { return reply_; }};
  HttpMember node_{context_, net::HostPort::parse(server_.address()).value(), nullptr, {}};
  std::shared_ptr<HeldRequests> held_ = std::make_shared<HeldRequests>(context_);
};

TEST_F(FrozenNode, GetsNoFurtherWriteUntilItResponds) {
  reply_.delay = std::chrono::seconds(2);
  write_until_held();
  finish(expect_write(ServiceOutcome::succeeded, std::chrono::seconds(10)));
  EXPECT_EQ(server_.requests().size(), 3U);
}

TEST_F(FrozenNode, GetsANewWriteWhenTheClusterHasChanged) {
  reply_.hangs = true;
  write_until_held();
  held_->observe(node_.name(), "another master");
  finish(expect_write(ServiceOutcome::succeeded, std::chrono::seconds(10)));
}

}  // namespace
}  // namespace qw::probes::elasticsearch
