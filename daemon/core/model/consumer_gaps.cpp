#include "daemon/core/model/consumer_gaps.hpp"

#include <algorithm>

#include "daemon/core/model/warnings.hpp"

namespace qw {

void ConsumerGaps::add(const Facts& facts) {
  any_measured_ = any_measured_ || facts.traits.listing_deferred || !facts.groups.empty() ||
                  std::ranges::find(facts.backlogs, QueueState::up, &Backlog::state) != facts.backlogs.end();
  for (const auto& warning : facts.warnings) {
    const bool about_consumers =
        warning.part == name(GapPart::queues) || warning.part == name(GapPart::consumer_groups);
    if (!about_consumers || warning.reason == GapReason::missing) continue;
    any_gap_ = true;
    if (warning.reason == GapReason::timeout || warning.reason == GapReason::unavailable)
      listing_failed_ = true;
  }
}

// A permanent gap next to visible consumers, such as one hidden virtual host, must not keep the alerts of a
// deleted queue.
bool ConsumerGaps::hide_consumers() const {
  return listing_failed_ || (any_gap_ && !any_measured_);
}

}  // namespace qw
