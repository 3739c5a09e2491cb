#include "daemon/alerting/health/consumer_bounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "daemon/alerting/health/survey.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// The bounds are saved with the alerts, and sent to other daemons.
constexpr std::size_t kMaxTopicBounds = 512;
constexpr std::size_t kMaxPartitionBounds = 512;

using BoundKey = std::tuple<std::string_view, std::string_view, std::string_view>;

BoundKey bound_key(const Sample* sample) {
  return {label(sample, "consumer_group"), label(sample, "topic"), label(sample, "partition")};
}

/// The position is the end of the log minus the backlog, so it passes transaction markers and deleted
/// messages. It is a sum over the partitions: while that is below an earlier sum of their ends, one of the
/// earlier messages still waits.
std::optional<LagBound::Progress> progress_in_log(const TopicLog& log, std::string_view partition,
                                                  double backlog) {
  const auto number = parse_int64(partition);
  std::uint64_t end = 0;
  for (const auto& one : log.partitions) {
    if (number && one.partition != *number) continue;
    if (!one.end) return std::nullopt;
    end += *one.end;
  }
  if (backlog >= 0x1p64 || static_cast<std::uint64_t>(backlog) > end) return std::nullopt;
  return LagBound::Progress{
      .lineage = log.identity, .position = end - static_cast<std::uint64_t>(backlog), .end = end};
}

/// A queue has no offsets, so its bound lasts only while no message has left it.
std::optional<LagBound::Progress> progress_in_queue(const Backlog& queue) {
  if (queue.state != QueueState::up) return std::nullopt;
  if (queue.floor)
    return LagBound::Progress{.lineage = fmt::format("{}/floor {}", queue.lineage, *queue.floor)};
  if (!queue.done || queue.evicts) return std::nullopt;
  return LagBound::Progress{.lineage = fmt::format("{}/done {}", queue.lineage, *queue.done)};
}

/// Applies one probe round to the bounds of its consumers.
class ConsumerBounds {
 public:
  ConsumerBounds(LagBounds& bounds, const RoundPtr& round, double elapsed)
      : bounds_(bounds.consumers), round_(round), survey_(*round), elapsed_(elapsed) {}

  RoundPtr apply() {
    const auto is_long = [](double lag) { return lag >= LagBound::kShortestKept; };
    if (bounds_.empty() && survey_.select(metric::kConsumerLagSeconds, is_long).empty()) return round_;
    index_round();
    drop_finished();
    for (auto& [key, bound] : bounds_) {
      for (auto& mark : bound.marks) mark.age += elapsed_;
    }
    follow_all(metric::kConsumerLagSeconds, /*of_partitions=*/false);
    follow_all(metric::kConsumerPartitionLagSeconds, /*of_partitions=*/true);
    raise_samples();
    return raised_ ? raised_ : round_;
  }

 private:
  void index_round() {
    for (const auto name : {metric::kConsumerLagMessages, metric::kConsumerPartitionLagMessages}) {
      for (const auto* sample : survey_.select(name)) backlogs_.emplace(bound_key(sample), sample->value);
    }
    const auto is_finite = [](double error) { return std::isfinite(error); };
    for (const auto* sample : survey_.select(metric::kConsumerLagErrorSeconds, is_finite))
      exact_.insert(bound_key(sample));
    for (const auto& log : round_->facts->topics) logs_.emplace(log.topic, &log);
    for (const auto& queue : round_->facts->backlogs) {
      if (queue.waiting > 0 || queue.unacknowledged > 0U)
        queues_.emplace(BoundKey(queue.group, queue.topic, ""), &queue);
    }
  }

  /// A partition's bound ends with that of its topic, because a new probe may export other partitions at
  /// first.
  void drop_finished() {
    std::erase_if(bounds_, [this](const auto& entry) {
      const auto& [group, topic, partition] = entry.first;
      const BoundKey whole(group, topic, "");
      if (const auto own = backlogs_.find({group, topic, partition}); own != backlogs_.end())
        return own->second == 0;
      if (const auto sum = backlogs_.find(whole); sum != backlogs_.end()) return sum->second == 0;
      return !queues_.contains(whole) &&
             !survey_.coverage().is_unknown({{"consumer_group", group}, {"topic", topic}},
                                            [] { return false; });
    });
  }

  std::optional<LagBound::Progress> progress_of(const BoundKey& key) const {
    if (const auto queue = queues_.find(key); queue != queues_.end())
      return progress_in_queue(*queue->second);
    const auto log = logs_.find(std::get<1>(key));
    const auto backlog = backlogs_.find(key);
    if (log == logs_.end() || backlog == backlogs_.end()) return std::nullopt;
    return progress_in_log(*log->second, std::get<2>(key), backlog->second);
  }

  void follow_all(std::string_view metric, bool of_partitions) {
    const auto limit = of_partitions ? kMaxPartitionBounds : kMaxTopicBounds;
    auto count = static_cast<std::size_t>(std::ranges::count_if(
        bounds_, [&](const auto& entry) { return std::get<2>(entry.first).empty() != of_partitions; }));
    for (const auto* sample : survey_.select(metric)) {
      const auto key = bound_key(sample);
      auto found = bounds_.find(key);
      const bool is_new = found == bounds_.end();
      if (is_new && (sample->value < LagBound::kShortestKept || count >= limit)) continue;
      const auto progress = progress_of(key);
      if (is_new && !progress) continue;
      if (is_new) {
        found = bounds_.emplace(LagBounds::Consumer(key), LagBound()).first;
        ++count;
      }
      if (!follow(found->second, sample, progress)) bounds_.erase(found);
    }
  }

  /// Returns whether the bound is still worth keeping.
  bool follow(LagBound& bound, const Sample* sample, const std::optional<LagBound::Progress>& progress) {
    const auto [group, topic, partition] = bound_key(sample);
    const BoundKey whole(group, topic, "");
    // An exact measurement outranks the marks.
    if (exact_.contains(whole)) bound.is_resumed = false;
    double lag = sample->value;
    if (progress) {
      lag = bound.follow(*progress, sample->value, 0);
      bound.shown = lag;
    } else if (round_->facts->traits.listing_deferred) {
      lag = bound.shown;
    }
    if (bound.is_resumed && lag > sample->value) {
      proven_[{group, topic, partition}] = lag;
      proven_[whole] = std::max(proven_[whole], lag);
      return true;
    }
    if (!progress) return true;
    bound.limit_to(sample->value);
    return sample->value >= LagBound::kShortestKept;
  }

  void raise_samples() {
    if (proven_.empty()) return;
    raised_ = std::make_shared<Round>(*round_);
    for (const auto name : {metric::kConsumerLagSeconds, metric::kConsumerPartitionLagSeconds}) {
      for (const auto* sample : survey_.select(name)) {
        const auto lag = proven_.find(bound_key(sample));
        if (lag != proven_.end() && lag->second > sample->value)
          raised_->samples[static_cast<std::size_t>(sample - round_->samples.data())].value = lag->second;
      }
    }
  }

  std::map<LagBounds::Consumer, LagBound, std::less<>>& bounds_;
  RoundPtr round_;
  Survey survey_;
  double elapsed_;
  std::map<BoundKey, double> backlogs_;  ///< in messages
  std::set<BoundKey> exact_;
  std::map<std::string_view, const TopicLog*> logs_;
  std::map<BoundKey, const Backlog*> queues_;  ///< those with messages
  std::map<BoundKey, double> proven_;          ///< lags that exceed the measured ones
  std::shared_ptr<Round> raised_;
};

}  // namespace

RoundPtr continue_consumer_lag(LagBounds& bounds, const RoundPtr& round, double elapsed) {
  return ConsumerBounds(bounds, round, elapsed).apply();
}

}  // namespace qw::health
