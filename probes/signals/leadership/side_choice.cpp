#include "probes/signals/leadership/side_choice.hpp"

#include <fmt/format.h>

#include <vector>

namespace qw::signals {
namespace {

/// Requires a reason to keep `side`, and no reason to keep `rival`. Followers alone are not enough, because
/// they stay with the old leader after a manual failover.
bool is_favoured(const SideEvidence& side, const SideEvidence& rival) {
  using enum SideEvidence::Traffic;
  if (rival.traffic != idle || rival.has_followers != false) return false;
  if (side.is_named == false || side.holds_lock == false || rival.holds_lock == true) return false;
  if (rival.since_fork == ClientWrites::some && side.since_fork != ClientWrites::some) return false;
  return side.traffic == steady || side.is_named == true || side.holds_lock == true;
}

std::string_view describe_side_writes(const SideEvidence& side) {
  using enum SideEvidence::Traffic;
  if (!side.has_log) return "acts as a leader";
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

  std::vector<std::string> clauses;
  if (side.has_followers == true || (side.has_followers == false && side.has_log))
    clauses.push_back(fmt::format("has {}{}", side.has_followers == true ? "" : "no ",
                                  fencing == Fencing::fenced || !side.has_log ? "followers" : "replicas"));
  if (side.is_named == true) clauses.emplace_back("is named by the failover manager");
  if (side.holds_lock.has_value())
    clauses.emplace_back(*side.holds_lock ? "holds the leader lock" : "does not hold the leader lock");

  std::string out(describe_side_writes(side));
  for (const auto& clause : clauses) out.append(&clause == &clauses.back() ? " and " : ", ").append(clause);
  return out;
}

}  // namespace qw::signals
