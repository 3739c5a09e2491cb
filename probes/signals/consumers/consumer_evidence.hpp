#pragma once
#include <cstdint>

#include "probes/signals/consumers/consumer_progress.hpp"
#include "probes/signals/consumers/consumer_window.hpp"

namespace qw::signals {

inline bool within(SteadyTime event, SteadyTime now, Nanoseconds window) {
  return now - event < window;
}

/// Whether the `offsets` offsets that start at `from` may all be transaction markers or aborted messages,
/// which consumers never receive. False if a message is known to be among them.
bool perhaps_no_message(const Group& group, const Consumer& consumer, const Place& place, std::uint64_t from,
                        std::uint64_t offsets);
/// perhaps_no_message() for the whole lag.
bool perhaps_nothing_waits(const Group& group, const Consumer& consumer, const Place& place);

/// Sets the status of each partition, and gives the consumer the worst of them.
void evaluate_consumer(const Group& group, Consumer& consumer, ConsumerWindow window, std::uint32_t round);

}  // namespace qw::signals
