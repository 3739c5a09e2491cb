#pragma once
#include <cstdint>

#include "probes/signals/consumers/consumer_progress.hpp"
#include "probes/signals/consumers/consumer_window.hpp"

namespace qw::signals {

inline bool within(SteadyTime event, SteadyTime now, Nanoseconds window) {
  return now - event < window;
}

/// Whether the `offsets` ones from `from` on, before which the group stands, may be marks of transactions and
/// what was aborted: nobody reads those, and nobody could tell us that a message is among them.
bool perhaps_no_message(const Group& group, const Consumer& consumer, const Place& place, std::uint64_t from,
                        std::uint64_t offsets);
/// The same of all that waits.
bool perhaps_nothing_waits(const Group& group, const Consumer& consumer, const Place& place);

/// Judges each partition and, by the worst of them, the group on the topic.
void judge(const Group& group, Consumer& consumer, ConsumerWindow window, std::uint32_t round);

}  // namespace qw::signals
