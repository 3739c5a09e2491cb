#include "probes/signals/consumers/unreadable_offsets.hpp"

#include <algorithm>

namespace qw::signals {

void UnreadableOffsets::add(const FirstReadable& answer) {
  Stretch found{.from = answer.question.from,
                .until = answer.offset.value_or(answer.until),
                .message = answer.offset.has_value()};
  // Where nothing was read, nothing was learnt.
  if (found.until < found.from || (found.until == found.from && !found.message)) return;
  const auto touches = [&](const Stretch& known) {
    return known.until >= found.from && known.from <= found.until;
  };
  for (const auto& known : stretches_) {
    if (!touches(known)) continue;
    found.from = std::min(found.from, known.from);
    if (known.until == found.until) found.message |= known.message;
    if (known.until > found.until && !found.message) {
      found.until = known.until;
      found.message = known.message;
    }
  }
  std::erase_if(stretches_, touches);
  stretches_.insert(std::ranges::upper_bound(stretches_, found.from, {}, &Stretch::from), found);
  if (stretches_.size() > kMaxStretches) stretches_.erase(stretches_.begin());
}

std::uint64_t UnreadableOffsets::skip(std::uint64_t offset) const {
  const auto beyond = std::ranges::upper_bound(stretches_, offset, {}, &Stretch::from);
  return beyond == stretches_.begin() ? offset : std::max(offset, std::prev(beyond)->until);
}

bool UnreadableOffsets::is_message(std::uint64_t offset) const {
  return std::ranges::any_of(
      stretches_, [offset](const Stretch& known) { return known.message && known.until == offset; });
}

void UnreadableOffsets::truncate(std::uint64_t end) {
  std::erase_if(stretches_, [end](const Stretch& known) { return known.until >= end; });
}

}  // namespace qw::signals
