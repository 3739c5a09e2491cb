#include "probes/signals/consumers/dead_letters.hpp"

#include <algorithm>

#include "daemon/core/model/tuning.hpp"

namespace qw::signals {

bool is_for_dead_letters(const ConsumerDetail& detail, std::string_view group, std::string_view topic) {
  const auto declares = [](const ConsumerTuning& entry) { return entry.purpose == QueueUse::dead_letters; };
  // Most targets have no such entry, and need not match any pattern.
  if (!detail.tuning || std::ranges::none_of(detail.tuning->consumers, declares)) return false;
  const auto* const entry = detail.tuning->find(group, topic);
  return entry != nullptr && declares(*entry);
}

void park_dead_letters(const Group& group, Consumer& consumer, const ConsumerDetail& detail) {
  // A truncated log has lost messages, whoever reads it.
  if (!group.has_no_members() || consumer.status == ConsumerStatus::truncated ||
      !is_for_dead_letters(detail, group.name, consumer.topic))
    return;
  consumer.status = ConsumerStatus::parked;
  consumer.activity.reset();
  consumer.unread = consumer.lost = 0;
  for (auto& place : consumer.places) {
    place.status = ConsumerStatus::parked;
    place.shown = false;
  }
}

}  // namespace qw::signals
