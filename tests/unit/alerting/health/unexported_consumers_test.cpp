#include <fmt/format.h>
#include <gmock/gmock.h>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/core/model/coverage.hpp"
#include "daemon/core/model/tuning.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::health {
namespace {

/// More declared consumers than `series_limit` has room for, each of which has stopped at a backlog.
class ConsumersBeyondTheLimit : public testing::TestWithParam<bool> {
 protected:
  static constexpr std::size_t kConsumers = 40;

  ConsumersBeyondTheLimit() { tuning_->consumers.emplace_back().purpose = QueueUse::work; }

  void add_consumer(std::size_t number, std::uint64_t done, Facts& facts) const {
    const auto name = fmt::format("c{}", number);
    if (GetParam()) {
      auto& group = facts.groups.emplace_back();
      group.name = name;
      group.asked = signals_.asked();
      group.state = ConsumerState::empty;
      group.members = 0;
      group.topics.push_back({.topic = "orders", .commits = {{.committed = done}}, .assigned = {}});
      return;
    }
    auto& queue = facts.backlogs.emplace_back();
    queue.topic = name;
    queue.asked = signals_.asked();
    queue.waiting = end_ - done;
    queue.consumers = 0;
    queue.added = end_;
    queue.done = done;
  }

  /// Returns the number of pages afterwards. The first `working` consumers keep up.
  std::size_t run(int rounds, std::size_t working = 0) {
    for (int i = 0; i < rounds; ++i) {
      ++end_;
      Facts facts;
      facts.traits.consumers.tuning = tuning_;
      facts.traits.consumers.window = std::chrono::minutes(1);
      facts.traits.consumers.series_limit = 100;
      for (std::size_t number = 0; number < kConsumers; ++number)
        add_consumer(number, number < working ? end_ : 1, facts);
      if (GetParam()) add_log(facts);
      const auto now = signals_.now();
      signals_.round(std::move(facts));

      round_ = signals_.last();
      round_.target = {.system = GetParam() ? "kafka" : "rabbitmq", .name = "t"};
      round_.success = true;
      round_.number = end_ - 1;
      round_.tuning = tuning_;
      round_.at = WallTime(now.time_since_epoch());
      round_.started = round_.finished = now;
      verdict_.on_round(round_);
    }
    return static_cast<std::size_t>(std::ranges::count_if(verdict_.problems(), [](const Problem& problem) {
      return problem.stage == Stage::reported && problem.severity == Severity::critical;
    }));
  }

  void add_log(Facts& facts) const {
    auto& log = facts.topics.emplace_back();
    log.topic = "orders";
    auto& partition = log.partitions.emplace_back();
    partition.asked_end = signals_.asked();
    partition.start = 0;
    partition.end = end_;
  }

  std::shared_ptr<Tuning> tuning_ = std::make_shared<Tuning>();
  probes::SignalRounds signals_;
  Verdict verdict_;
  Round round_;
  std::uint64_t end_ = 1;
};

TEST_P(ConsumersBeyondTheLimit, EachPagesUntilItRecovers) {
  EXPECT_EQ(run(80), kConsumers);
  EXPECT_LE(round_.samples.size(), 102U);
  EXPECT_EQ(run(30, 10), kConsumers - 10);
}

TEST_P(ConsumersBeyondTheLimit, TheyAreUnknownOnlyToRules) {
  run(80);
  ASSERT_NE(round_.unexported, nullptr);
  const auto& labels = round_.unexported->samples.at(0).series->labels;
  const Labels consumer{{"consumer_group", std::string(labels.get("consumer_group"))},
                        {"topic", std::string(labels.get("topic"))}};
  EXPECT_TRUE(Coverage::of(round_).is_unknown(consumer, [] { return false; }));
  EXPECT_FALSE(Coverage::of(round_, Coverage::Reader::verdict).is_unknown(consumer, [] { return true; }));
}

INSTANTIATE_TEST_SUITE_P(QueuesAndGroups, ConsumersBeyondTheLimit, testing::Bool());

TEST(ConsumerOverflow, ConsumersBeyondItsMemoryAreUnknownAndAGap) {
  signals::ConsumerOverflow overflow("kafka", "t");
  for (std::size_t i = 0; i < signals::ConsumerOverflow::kMaxConsumers; ++i)
    ASSERT_NE(overflow.admit(std::to_string(i), "orders"), nullptr);
  EXPECT_EQ(overflow.admit("last", "orders"), nullptr);

  Round round;
  round.success = true;
  overflow.add_gaps(round.facts->warnings);
  round.unexported = overflow.take();
  EXPECT_EQ(round.facts->warnings.at(0).reason, GapReason::limit);
  EXPECT_TRUE(Coverage::of(round, Coverage::Reader::verdict)
                  .is_unknown({{"consumer_group", "last"}, {"topic", "orders"}}, [] { return false; }));
}

}  // namespace
}  // namespace qw::health
