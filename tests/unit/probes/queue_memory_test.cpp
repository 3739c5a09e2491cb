#include "probes/common/listings/queue_memory.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "tests/unit/history/journal/scratch.hpp"

namespace qw::probes {
namespace {

class QueueMemoryTest : public ::testing::Test {
 protected:
  /// The memory of a newly started daemon.
  QueueMemory start() {
    return QueueMemory({.net = net_,
                        .clock = clock_,
                        .storage = scratch_.path(""),
                        .target = {.system = "rabbitmq", .name = "t"}});
  }
  /// Each call is a minute after the one before.
  Backlog annotated(QueueMemory& memory, Backlog backlog) {
    Facts facts;
    facts.backlogs.push_back(std::move(backlog));
    async::TaskGroup tasks(io_.get_executor(),
                           [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    now_ += std::chrono::minutes(1);
    tasks.spawn("annotate", memory.annotate(facts, now_));
    while (tasks.size() > 0) {
      io_.restart();
      io_.run_one();
    }
    EXPECT_TRUE(facts.warnings.empty());
    return facts.backlogs[0];
  }

 private:
  journal::Scratch scratch_;
  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  WallTime now_{std::chrono::years(50)};
};

TEST_F(QueueMemoryTest, ConsumersAndGrowthSurviveARestart) {
  auto first = start();
  EXPECT_EQ(annotated(first, {.topic = "my jobs", .consumers = 0}).had_consumer, false);
  annotated(first, {.topic = "my jobs", .consumers = 1});
  EXPECT_FALSE(annotated(first, {.topic = "new", .waiting = 5}).has_grown);
  annotated(first, {.topic = "new", .waiting = 6});
  auto restarted = start();
  EXPECT_EQ(annotated(restarted, {.topic = "my jobs", .consumers = 0}).had_consumer, true);
  EXPECT_TRUE(annotated(restarted, {.topic = "new", .waiting = 6}).has_grown);
}

TEST_F(QueueMemoryTest, ABacklogKeepsItsAgeUnlessSomethingWasAcknowledgedMeanwhile) {
  auto first = start();
  Backlog stuck{.topic = "jobs", .waiting = 5, .done = 70};
  annotated(first, stuck);
  annotated(first, stuck);
  auto restarted = start();
  EXPECT_EQ(annotated(restarted, stuck).unmoved, std::chrono::minutes(2));
  auto later = start();
  stuck.done = 71;
  EXPECT_EQ(annotated(later, stuck).unmoved, Nanoseconds{});
}

TEST_F(QueueMemoryTest, AConsumerThatStaysCountsThoughItIsAlwaysBehind) {
  auto memory = start();
  const Backlog events{
      .topic = "payment.failed", .use = QueueUse::dead_letters, .waiting = 9, .consumers = 1};
  for (int minute = 0; minute < 5; ++minute) EXPECT_EQ(annotated(memory, events).had_consumer, false);
  EXPECT_EQ(annotated(memory, events).had_consumer, true);
}

TEST_F(QueueMemoryTest, AnOutageOfTheQueueIsNoStall) {
  auto memory = start();
  const Backlog up{.topic = "jobs", .waiting = 5, .done = 70};
  auto down = up;
  down.state = QueueState::down;
  annotated(memory, up);
  annotated(memory, down);
  EXPECT_EQ(annotated(memory, up).unmoved, Nanoseconds{});
}

TEST_F(QueueMemoryTest, ReplayingDeadLettersDoesNotMakeAConsumer) {
  auto memory = start();
  Backlog errors{.topic = "error", .use = QueueUse::dead_letters, .waiting = 9, .consumers = 1, .done = 4};
  EXPECT_EQ(annotated(memory, errors).had_consumer, false);
  errors.waiting = 0;
  EXPECT_EQ(annotated(memory, errors).had_consumer, true);
}

}  // namespace
}  // namespace qw::probes
