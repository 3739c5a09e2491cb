#include "daemon/history/changes/picked.hpp"

#include <algorithm>
#include <array>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

constexpr std::array kOfWires{metric::kRttSeconds, metric::kRttLossSamples, metric::kRttLossRatio,
                              metric::kRttSlow, metric::kRttPeerHeldSeconds};
/// Rounds without a counter until it is forgotten.
constexpr std::uint64_t kForgetAfter = 256;

}  // namespace

Picker::Topic Picker::topic_of(const MetricFamily& of_sample) {
  const auto& fault = of_sample.fault;
  // The verdict has no events, and has no problem until all members have a fault that `needs_all`.
  if (fault.when == FaultWhen::rises || fault.needs_all) return Topic::state;
  if (fault.when != FaultWhen::never) return is_of_verdict(fault.what) ? Topic::none : Topic::state;
  const auto family = of_sample.name;
  if (family.starts_with(metric::kLeaderPrefix) || family.starts_with(metric::kQuorumPrefix) ||
      family.starts_with(metric::kSplitBrainPrefix) || family.starts_with(metric::kLockPrefix))
    return Topic::leadership;
  if (family.starts_with(metric::kClockPrefix)) return Topic::clock;
  if (std::ranges::find(kOfWires, family) != kOfWires.end()) return Topic::wire;
  if (family == metric::kConsumerStatus) return Topic::consumer_status;
  if (family == metric::kConsumerRebalancesTotal) return Topic::rebalances;
  if (family == metric::kConsumerLostMessagesTotal) return Topic::lost;
  if (family == metric::kConsumerPartitionStatus) return Topic::consumer;
  // The other metrics of partitions are not needed, and a topic has thousands.
  if (family.starts_with(metric::kConsumerPartitionPrefix)) return Topic::none;
  return family.starts_with(metric::kConsumerPrefix) ? Topic::consumer : Topic::none;
}

Picked Picker::pick(const Round& round) {
  Picked out;
  out.tuning = round.tuning.get();
  const MetricFamily* family = nullptr;
  auto topic = Topic::none;
  for (const auto& sample : round.samples) {
    if (sample.series->family != family) {
      family = sample.series->family;
      const auto [known, is_new] = topics_.try_emplace(family, Topic::none);
      if (is_new) known->second = topic_of(*family);
      topic = known->second;
    }
    switch (topic) {
      case Topic::none:
        break;
      case Topic::leadership:
        out.leadership.push_back(sample);
        break;
      case Topic::wire:
        out.wires.push_back(sample);
        break;
      case Topic::clock:
        out.clocks.push_back(sample);
        break;
      case Topic::state:
        out.states.push_back(sample);
        break;
      case Topic::consumer_status:
        if (sample.value == 1) out.consumer_statuses.push_back(&sample);
        break;
      case Topic::lost:
        out.lost.push_back(&sample);
        out.consumers.push_back(&sample);
        break;
      case Topic::consumer:
        out.consumers.push_back(&sample);
        break;
      case Topic::rebalances:
        out.rebalances.push_back(&sample);
        break;
    }
  }
  return out;
}

void Counters::begin() {
  if (++round_ % kForgetAfter != 0) return;
  std::erase_if(totals_, [this](const auto& entry) { return entry.second.seen + kForgetAfter < round_; });
}

double Counters::rise(const Sample& sample) {
  const auto [known, is_new] = totals_.try_emplace(sample.series);
  auto& total = known->second;
  const double before = is_new ? sample.value : total.value;
  total = {.value = sample.value, .seen = round_};
  return sample.value > before ? sample.value - before : 0;
}

}  // namespace qw::journal
