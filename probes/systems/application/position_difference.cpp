#include "probes/systems/application/position_difference.hpp"

#include <algorithm>

namespace qw::probes {

bool PositionDifference::observe(std::uint64_t produced, std::optional<std::uint64_t> consumed) {
  // A true position can fall a little, after a failover or if a cache serves an older value. `consumed` alone
  // falls when a consumer is rewound, and the difference is then still right.
  const bool has_restarted = produced < produced_ && produced <= produced_ / 2;
  if (has_restarted) {
    before_restart_ = at_most();
    survivors_ = consumed_ = 0;
  }
  produced_ = produced;
  consumed_ = consumed.value_or(consumed_);
  if (before_restart_ > 0 && consumed_ > produced_) survivors_ = std::max(survivors_, consumed_ - produced_);
  return has_restarted;
}

std::optional<std::uint64_t> PositionDifference::waiting() const {
  if (produced_ + survivors_ < consumed_) return std::nullopt;
  const auto at_least = produced_ + survivors_ - consumed_;
  // A lower bound of 0 would look like a recovery while the old messages may still be waiting.
  if (at_least == 0 && consumed_ < before_restart_) return std::nullopt;
  return at_least;
}

std::uint64_t PositionDifference::at_most() const {
  const auto added = produced_ + std::max(before_restart_, survivors_);
  return added - std::min(added, consumed_);
}

}  // namespace qw::probes
