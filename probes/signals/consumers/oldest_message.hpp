#pragma once
#include <optional>

#include "daemon/core/model/request_times.hpp"

namespace qw::signals {

/// Determines from its reported age whether the oldest message of a queue has left.
class OldestMessage {
 public:
  void observe(std::optional<Nanoseconds> age, RequestTimes polled);

  /// Whether the last poll showed another message than the earlier ones.
  bool was_replaced() const { return was_replaced_; }
  /// When the age last changed. An exporter that caches repeats its value, which is no observation.
  SteadyTime updated() const { return updated_; }

 private:
  std::optional<Nanoseconds> age_;
  SteadyTime updated_, repeated_;
  SteadyTime arrived_;  ///< the latest possible time, from the first age of this message
  bool was_replaced_ = false;
};

}  // namespace qw::signals
