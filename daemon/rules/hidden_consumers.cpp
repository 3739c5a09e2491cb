#include "daemon/rules/hidden_consumers.hpp"

#include <algorithm>

#include "daemon/model/metric_names.hpp"
#include "daemon/model/warnings.hpp"

namespace qw::rules {
namespace {

std::size_t consumer_hash(std::string_view group, std::string_view topic) {
  const std::hash<std::string_view> hash;
  return (hash(group) * 31) + hash(topic);
}

}  // namespace

std::shared_ptr<const HiddenConsumers> HiddenConsumers::of(const Round& round) {
  bool any_gap = false, listing_failed = false;
  for (const auto& warning : round.facts.warnings) {
    const bool about_consumers =
        warning.part == name(GapPart::queues) || warning.part == name(GapPart::consumer_groups);
    if (!about_consumers || warning.reason == GapReason::missing) continue;
    any_gap = true;
    listing_failed |= warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable;
  }
  // A permanent gap next to visible consumers, such as one hidden virtual host, must not keep the alerts of a
  // deleted queue.
  const bool none_visible = round.facts.backlogs.empty() && round.facts.groups.empty();
  if (!listing_failed && !(any_gap && none_visible)) return nullptr;

  auto out = std::make_shared<HiddenConsumers>();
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
  return !std::ranges::binary_search(measured_,
                                     consumer_hash(labels.get("consumer_group"), labels.get("topic")));
}

}  // namespace qw::rules
