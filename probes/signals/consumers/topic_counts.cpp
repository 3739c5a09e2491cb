#include "probes/signals/consumers/topic_counts.hpp"

#include "daemon/core/model/consumers.hpp"
#include "probes/signals/consumers/consumer_metrics.hpp"
#include "probes/signals/consumers/dead_letters.hpp"

namespace qw::signals {

void TopicCounts::observe(std::span<const TopicSize> sizes, const ConsumerDetail& detail) {
  for (auto& [name, topic] : topics_) topic.is_listed = false;
  for (const auto& size : sizes) {
    auto& topic = topics_[size.topic];
    topic.is_listed = true;
    topic.is_known = size.produced.has_value();
    topic.dead_letters = is_for_dead_letters(detail, "", size.topic) ? size.retained : std::nullopt;
    if (!size.produced) continue;
    // rate() takes any fall for a reset to 0. That fits a recreated topic, but not a log that lost its tail.
    if (*size.produced < topic.produced / 2) {
      topic.truncated = 0;
    } else if (*size.produced < topic.produced) {
      topic.truncated += topic.produced - *size.produced;
    }
    topic.produced = *size.produced;
  }
  std::erase_if(topics_, [](const auto& entry) { return !entry.second.is_listed; });
}

std::size_t TopicCounts::write_dead_letters(std::size_t room, Samples& out) const {
  constexpr std::size_t kSeriesOfTopic = 4;
  std::size_t written = 0;
  for (const auto& [topic_name, topic] : topics_) {
    if (!topic.dead_letters || written + kSeriesOfTopic > room) continue;
    const Samples::Label label{"topic", topic_name};
    const auto count = static_cast<double>(*topic.dead_letters);
    out.add(consumer_metrics::kStatus, 1, {label, {"status", name(ConsumerStatus::parked)}});
    out.add(consumer_metrics::kPurpose, 1,
            {label, {"kind", purpose_name(QueueUse::dead_letters)}, {"source", "known"}});
    out.add(consumer_metrics::kMessages, count, {label});
    out.add(consumer_metrics::kDeadLetters, count, {label, {"state", "parked"}});
    written += kSeriesOfTopic;
  }
  return written;
}

std::size_t TopicCounts::write_counters(std::size_t room, Samples& out) {
  std::size_t written = 0;
  left_out_ = 0;
  for (const auto& [topic_name, topic] : topics_) {
    // An unknown topic keeps its room, so that no other series comes and goes in its place.
    ++(written < room ? written : left_out_);
    if (left_out_ > 0 || !topic.is_known) continue;
    out.add(consumer_metrics::kTopicMessages, static_cast<double>(topic.produced + topic.truncated),
            {{"topic", topic_name}});
  }
  if (!topics_.empty())
    out.add(consumer_metrics::kLeftOut, static_cast<double>(left_out_), {{"what", "topic_counter"}});
  return written;
}

}  // namespace qw::signals
