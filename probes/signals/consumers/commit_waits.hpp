#pragma once
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <ranges>

#include "daemon/core/base/time.hpp"

namespace qw::signals {

/// How long messages waited for the recent commits of a consumer that commits rarely, at a checkpoint or at
/// the end of a job. Stored compactly in whole seconds, because there are many instances.
class CommitWaits {
 public:
  void add(Nanoseconds wait) {
    const auto whole = std::chrono::ceil<std::chrono::seconds>(wait).count();
    seconds_[count_ % seconds_.size()] =
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(whole, 0, kMaxSeconds));
    // Once the buffer is full, only the write position matters.
    count_ = count_ + 1U < 2 * seconds_.size() ? static_cast<std::uint8_t>(count_ + 1U)
                                               : static_cast<std::uint8_t>(seconds_.size());
  }
  bool empty() const { return count_ == 0; }
  /// The second longest wait, so that a single outage is ignored. With one or two waits, the longest.
  Nanoseconds usual() const { return first_but_one(std::ranges::greater()); }
  /// The second shortest wait. With one or two waits, the shortest.
  Nanoseconds least() const { return first_but_one(std::ranges::less()); }

 private:
  template <class Order>
  Nanoseconds first_but_one(Order order) const {
    const auto known = seconds_ | std::views::take(count_);
    std::array<std::uint32_t, 2> first{};
    std::ranges::partial_sort_copy(known, first, order);
    return std::chrono::seconds(first[known.size() > 2 ? 1 : 0]);
  }

  static constexpr std::int64_t kMaxSeconds = 30 * 86'400;
  std::array<std::uint32_t, 8> seconds_{};
  std::uint8_t count_ = 0;
};

}  // namespace qw::signals
