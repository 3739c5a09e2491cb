#include "daemon/peers/placement/own_claims.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/model/visibility.hpp"

namespace qw::placement {
namespace {

/// Longer than a page or a warning usually waits.
constexpr Nanoseconds kLongestCatchUp = std::chrono::minutes(6);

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
  placement_->set_impaired(round.target,
                           target.is_blind || target.behind > Nanoseconds{} || is_delivery_failing);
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
