#pragma once
#include <algorithm>
#include <string_view>

#include "daemon/core/model/consumer_facts.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::signals {

/// The window over which one group or queue is evaluated.
struct ConsumerWindow {
  Nanoseconds length{};
  /// Set by an entry of `consumers`. The consumer may then be absent or idle until its backlog is this old.
  bool allows_pauses = false;
  Nanoseconds of_target = Nanoseconds::max();

  /// How long a loss, a rewind or a rebalance affects the status. A long pause does not extend it.
  Nanoseconds for_events() const { return std::min(length, of_target); }
};

inline ConsumerWindow window_of(const ConsumerDetail& detail, std::string_view group,
                                std::string_view topic) {
  const auto* entry = detail.tuning ? detail.tuning->find(group, topic) : nullptr;
  if (entry == nullptr || !entry->window) return {.length = detail.window};
  return {.length = *entry->window, .allows_pauses = true, .of_target = detail.window};
}

}  // namespace qw::signals
