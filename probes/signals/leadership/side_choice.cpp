#include "probes/signals/leadership/side_choice.hpp"

#include <fmt/format.h>

namespace qw::signals {
namespace {

/// Requires a reason to keep `side`, and no reason to keep `rival`. Followers alone are not enough, because
/// they stay with the old leader after a manual failover.
bool is_favoured(const SideEvidence& side, const SideEvidence& rival) {
  using enum SideEvidence::Traffic;
  if (rival.traffic != idle || rival.has_followers || side.is_named == false) return false;
  if (rival.since_fork == ClientWrites::some && side.since_fork != ClientWrites::some) return false;
  return side.traffic == steady || side.is_named == true;
}

std::string_view describe_side_writes(const SideEvidence& side) {
  using enum SideEvidence::Traffic;
  if (side.traffic == steady) return "is receiving writes";
  if (side.since_fork == ClientWrites::none) return "has had no writes since the split";
  if (side.since_fork == ClientWrites::some)
    return side.traffic == idle ? "is idle after writes since the split" : "has had writes since the split";
  return side.traffic == idle ? "is idle after possible writes since the split"
                              : "may have had writes since the split";
}

}  // namespace

SplitAdvice advise_side(const SideEvidence& side, const SideEvidence& other, unsigned leaders) {
  using enum SideEvidence::State;
  if (side.state == following) return SplitAdvice::rejoined;
  if (other.state == following) return SplitAdvice::kept;
  if (side.state == unreachable) return SplitAdvice::unreachable;
  if (leaders == 1 && side.state == stopped && other.state == leading) return SplitAdvice::save;
  if (leaders == 1 && side.state == leading && other.state == stopped) return SplitAdvice::keep;
  if (leaders != 2 || side.state != leading || other.state != leading) return SplitAdvice::undecided;
  const bool wins = is_favoured(side, other);
  if (wins == is_favoured(other, side)) return SplitAdvice::undecided;
  return wins ? SplitAdvice::keep : SplitAdvice::stop;
}

std::string describe_side(const SideEvidence& side, Fencing fencing) {
  using enum SideEvidence::State;
  if (side.state == unreachable) return "does not report its role";
  if (side.state == stopped) return "no longer accepts writes";
  if (side.state == following) return "has rejoined the cluster";
  const bool is_named = side.is_named == true;
  return fmt::format("{}{} has {}{}{}", describe_side_writes(side), is_named ? "," : " and",
                     side.has_followers ? "" : "no ", fencing == Fencing::fenced ? "followers" : "replicas",
                     is_named ? " and is named by the failover manager" : "");
}

}  // namespace qw::signals
