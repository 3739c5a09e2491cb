#include "probes/systems/rabbitmq/rabbitmq_lost_messages.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/unit/probes/stored_probe_state.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

/// A durable classic queue without consumers. `more` adds fields, or replaces them.
std::string durable_queue(int messages, std::string_view more = "") {
  return fmt::format(R"({{"name":"orders","vhost":"/","type":"classic","durable":true,"messages":{0},)"
                     R"("messages_persistent":{0},"messages_details":{{}}{1}}})",
                     messages, more);
}

class RabbitmqRestart : public StoredProbeState {
 protected:
  /// Lists the queue every 10 s. Returns whether a loss is reported at the end.
  bool is_lost_after(std::chrono::seconds time, const std::string& queue) {
    RabbitmqQueueList queues;
    if (!queue.empty()) queues.push_back(wire::parse_rabbitmq_queue(queue).value());
    Facts facts;
    for (; time > 0s; time -= 10s) {
      advance(10s);
      run(watch_->load());
      watch_->observe(queues, {}, start_);
      facts = {};
      watch_->report(facts);
    }
    return !facts.replaced_histories.empty();
  }
  bool is_lost_by_restart(const std::string& before, const std::string& after) {
    is_lost_after(90s, before);
    restart_broker();
    return is_lost_after(60s, after);
  }
  void restart_broker() {
    advance(20s);
    start_.earliest = context().clock.wall();
  }
  void restart_daemon() { watch_ = std::make_unique<RabbitmqLostMessages>(context()); }
  void set_complete(bool is_complete) { start_.is_complete = is_complete; }

 private:
  std::unique_ptr<RabbitmqLostMessages> watch_ = std::make_unique<RabbitmqLostMessages>(context());
  RabbitmqStart start_{.earliest = context().clock.wall(), .is_complete = true};
};

TEST_F(RabbitmqRestart, AStandingBacklogThatIsGoneIsLostForHalfAnHour) {
  EXPECT_TRUE(is_lost_by_restart(durable_queue(500), durable_queue(1)));
  restart_daemon();
  EXPECT_TRUE(is_lost_after(29min, durable_queue(1)));
  EXPECT_FALSE(is_lost_after(2min, durable_queue(1)));
  EXPECT_TRUE(is_lost_by_restart(durable_queue(500), "")) << "no client has declared the queue again";
}

TEST_F(RabbitmqRestart, TheDaemonMayRestartWithTheBroker) {
  is_lost_after(90s, durable_queue(500));
  restart_broker();
  restart_daemon();
  EXPECT_TRUE(is_lost_after(60s, durable_queue(0)));
}

TEST_F(RabbitmqRestart, MessagesThatAreKeptOrDeliveredAreNotLost) {
  EXPECT_FALSE(is_lost_by_restart(durable_queue(500), durable_queue(490)));
  EXPECT_FALSE(
      is_lost_by_restart(durable_queue(500), durable_queue(0, R"(,"message_stats":{"deliver_get":500})")));
  EXPECT_FALSE(is_lost_by_restart(durable_queue(500), durable_queue(0, R"(,"consumers":1)")))
      << "the broker does not count this consumer's deliveries";
}

TEST_F(RabbitmqRestart, MessagesThatNeedNotSurviveAreExempt) {
  for (const auto* const setting : {R"(,"durable":false)", R"(,"messages_persistent":0)",
                                    R"(,"auto_delete":true)", R"(,"arguments":{"x-message-ttl":60000})"})
    EXPECT_FALSE(is_lost_by_restart(durable_queue(500, setting), "")) << setting;
}

TEST_F(RabbitmqRestart, AQueueMayBeDeletedOrDrainedBeforeARestart) {
  is_lost_after(90s, durable_queue(500));
  EXPECT_FALSE(is_lost_after(60s, ""));
  EXPECT_FALSE(is_lost_by_restart(durable_queue(0), durable_queue(0)));
  is_lost_after(90s, durable_queue(500));
  is_lost_after(10s, durable_queue(400));
  restart_broker();
  EXPECT_FALSE(is_lost_after(60s, durable_queue(0)));
}

TEST_F(RabbitmqRestart, MessagesThatExpireAsFastAsTheyArriveAreNoStandingBacklog) {
  for (int published = 500; published < 2000; published += 100)
    is_lost_after(10s, durable_queue(500, fmt::format(R"(,"message_stats":{{"publish":{}}})", published)));
  restart_broker();
  EXPECT_FALSE(is_lost_after(60s, durable_queue(0)));
}

TEST_F(RabbitmqRestart, TheVerdictWaitsForAllNodesAndQueues) {
  EXPECT_FALSE(is_lost_by_restart(durable_queue(500), durable_queue(0, R"(,"state":"down")")));
  set_complete(false);
  EXPECT_FALSE(is_lost_after(60s, durable_queue(0)));
  set_complete(true);
  EXPECT_TRUE(is_lost_after(60s, durable_queue(0)));
}

TEST_F(RabbitmqRestart, AnOldListingProvesNothing) {
  is_lost_after(90s, durable_queue(500));
  advance(1h);
  restart_broker();
  EXPECT_FALSE(is_lost_after(60s, durable_queue(0)));
}

}  // namespace
}  // namespace qw::probes
