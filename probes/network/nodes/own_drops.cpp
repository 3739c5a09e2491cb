#include "probes/network/nodes/own_drops.hpp"

#include <algorithm>
#include <utility>

namespace qw::probes {

void OwnDrops::observe_reflector(std::uint32_t count) {
  // The counter of a restarted reflector is lower.
  const auto increase = static_cast<std::int32_t>(count - reflector_.value_or(count));
  if (increase > 0) add(static_cast<std::uint32_t>(increase));
  reflector_ = count;
  awaits_count_ = false;
}

void OwnDrops::discount(PacketTrain& train) {
  const auto drops = std::exchange(drops_, 0);
  const auto current = std::min(drops, train.sent - train.received);
  unexplained_ -= std::min(unexplained_, train.late);
  const auto earlier = std::min(drops - current, unexplained_);
  train.sent -= current;
  train.disturbed += current;
  train.late += earlier;
  train.lost_at.resize(std::min<std::size_t>(train.lost_at.size(), train.sent - train.received));
  unexplained_ -= earlier;
  discounted_ += earlier;

  // The directions also cover the end of earlier trains.
  for (auto* lost : {&train.lost_forward, &train.lost_backward}) {
    if (*lost) **lost -= std::min(**lost, discounted_ + current);
  }
  if (train.received > 0) discounted_ = 0;
  if (train.received > 0 && !awaits_count_) unexplained_ = 0;
  awaits_count_ = train.received == 0 && reflector_.has_value();
  unexplained_ += train.sent - train.received;
  discounted_ += current;
}

}  // namespace qw::probes
