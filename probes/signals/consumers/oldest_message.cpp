#include "probes/signals/consumers/oldest_message.hpp"

#include <utility>

namespace qw::signals {

void OldestMessage::observe(std::optional<Nanoseconds> age, RequestTimes polled) {
  constexpr Nanoseconds kCoarsestClock = std::chrono::seconds(1);
  const auto before = std::exchange(age_, age);
  was_replaced_ = false;
  if (age && age == before) {
    repeated_ = polled.received;
    return;
  }
  if (age && before) {
    // A cache is not refreshed at exact intervals.
    const auto error = kCoarsestClock + ((repeated_ - updated_) / 2);
    was_replaced_ = age < before || polled.sent - *age > arrived_ + error;
  }
  if (age && (!before || was_replaced_)) arrived_ = polled.received - *age;
  updated_ = repeated_ = polled.received;
}

}  // namespace qw::signals
