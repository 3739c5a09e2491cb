#include "daemon/core/model/hidden_consumers.hpp"

#include <algorithm>

#include "daemon/core/model/consumer_gaps.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw {
namespace {

std::size_t consumer_hash(std::string_view group, std::string_view topic) {
  const std::hash<std::string_view> hash;
  return (hash(group) * 31) + hash(topic);
}

}  // namespace

std::shared_ptr<const HiddenConsumers> HiddenConsumers::of(const Round& round) {
  auto out = std::make_shared<HiddenConsumers>();
  for (const auto& backlog : round.facts->backlogs) {
    if (backlog.state == QueueState::down || backlog.state == QueueState::unmeasured)
      out->unmeasured_.push_back(consumer_hash(backlog.group, backlog.topic));
  }
  std::ranges::sort(out->unmeasured_);
  ConsumerGaps gaps;
  gaps.add(*round.facts);
  out->hides_others_ = gaps.hide_consumers();
  if (!out->hides_others_) return out->unmeasured_.empty() ? nullptr : out;

  for (const auto& sample : round.samples) {
    if (sample.series->family->name != metric::kConsumerLagMessages) continue;
    const auto group = sample.series->labels.get("consumer_group");
    out->measured_.push_back(consumer_hash(group, sample.series->labels.get("topic")));
    out->measured_.push_back(consumer_hash(group, ""));
  }
  std::ranges::sort(out->measured_);
  return out;
}

bool HiddenConsumers::contains(const Labels& labels) const {
  const auto hash = consumer_hash(labels.get("consumer_group"), labels.get("topic"));
  return hides_others_ ? !std::ranges::binary_search(measured_, hash)
                       : std::ranges::binary_search(unmeasured_, hash);
}

}  // namespace qw
