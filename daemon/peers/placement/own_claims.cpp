#include "daemon/peers/placement/own_claims.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::placement {
namespace {

/// Longer than a page or a warning usually waits.
constexpr Nanoseconds kLongestCatchUp = std::chrono::minutes(6);

/// The other daemon may have seen more of a consumer's pause, and may already page for it.
bool may_miss_consumer_page(const Round& round, Nanoseconds since_return) {
  if (since_return > kLongestConsumerPause + std::chrono::minutes(2)) return false;
  if (!round.success || round.facts->traits.listing_deferred) return true;
  return std::ranges::any_of(round.consumers, [since_return](const ConsumerActivity& consumer) {
    return consumer.pause > since_return / 2;
  });
}

}  // namespace

void OwnClaims::on_move(const Move& move, SteadyTime now) {
  if (move.taken) {
    targets_[move.target] = {.taken = now, .last = now};
  } else {
    targets_.erase(move.target);
  }
}

void OwnClaims::forget_unplaced() {
  std::erase_if(targets_, [this](const auto& entry) {
    return !placement_->standings().contains(entry.first) || !placement_->asks(entry.first);
  });
}

void OwnClaims::on_round(const Round& round, bool is_delivery_failing, SteadyTime now) {
  const auto found = targets_.find(round.target);
  if (found == targets_.end()) return;
  auto& target = found->second;
  ++target.rounds;
  const auto elapsed = now - std::exchange(target.last, now);

  target.is_blind = visibility_of(round).is_blind();

  // The other daemon's alerts end when it leaves, so it stays until this one has had time to raise them.
  const auto& standing = placement_->standings().at(round.target);
  const bool falls_behind = (target.is_blind && (standing.is_relieved || standing.may_be_relieved)) ||
                            placement_->is_overdue(round.target, elapsed);
  target.behind += falls_behind ? elapsed : -elapsed;
  target.behind = std::clamp(target.behind, Nanoseconds{}, kLongestCatchUp);
  if (falls_behind) target.returned = now;
  if (target.behind == Nanoseconds{} && target.returned &&
      !may_miss_consumer_page(round, now - *target.returned))
    target.returned.reset();
  placement_->set_impaired(round.target, target.is_blind || target.returned || is_delivery_failing);
}

bool OwnClaims::is_relieved(const TargetId& target) const {
  const auto found = targets_.find(target);
  return found != targets_.end() && found->second.is_blind && placement_->standings().at(target).is_relieved;
}

Claims OwnClaims::claims(SteadyTime now) const {
  Claims out;
  for (const auto& [id, target] : targets_) {
    out[id] = {.rounds = target.rounds,
               .taken = now - target.taken,
               .last_round = now - target.last,
               .is_impaired = placement_->standings().at(id).is_impaired};
  }
  return out;
}

}  // namespace qw::placement
