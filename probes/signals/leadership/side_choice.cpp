#include "probes/signals/leadership/side_choice.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "daemon/core/base/byte_size.hpp"

namespace qw::signals {
namespace {

/// A server may report a write late, so a leader must also have been idle for some probe rounds.
bool has_nothing_to_lose(const SideEvidence& side) {
  return side.unshared && side.unshared->amount == 0 && side.since_fork != ClientWrites::some &&
         (side.state == SideEvidence::State::stopped || side.traffic == SideEvidence::Traffic::idle);
}

bool is_chosen_by_manager(const SideEvidence& side) {
  return side.is_named == true || side.holds_lock == true;
}

/// Requires a reason to keep `side`, and no reason to keep `rival`.
bool is_favoured(const SideEvidence& side, const SideEvidence& rival) {
  if (!has_nothing_to_lose(rival) || rival.followers != 0U || is_chosen_by_manager(rival)) return false;
  if (side.is_named == false || side.holds_lock == false || side.may_be_demoted) return false;
  const bool has_transactions =
      side.unshared && side.unshared->unit == PositionUnit::entries && side.unshared->amount > 0;
  return side.since_fork == ClientWrites::some || has_transactions || is_chosen_by_manager(side) ||
         rival.state == SideEvidence::State::stopped;
}

double round_to_one_digit(std::uint64_t number, bool upwards) {
  std::uint64_t step = 1;
  while (number / step >= 10) step *= 10;
  const auto digit = (number / step) + (upwards && number % step != 0 ? 1 : 0);
  return static_cast<double>(digit) * static_cast<double>(step);
}

std::string describe_unshared_data(const SideEvidence& side) {
  if (!side.unshared) return ". No common history with the other side is known";
  if (has_nothing_to_lose(side)) return ". The other side has all its data";
  const auto [amount, unit] = *side.unshared;
  if (amount == 0) return "";
  if (unit == PositionUnit::bytes)
    return fmt::format(". The other side lacks up to {} of its log",
                       print_bytes(round_to_one_digit(amount, true)));
  return fmt::format(". The other side lacks at least {:.0f} of its transactions",
                     round_to_one_digit(amount, false));
}

std::string_view describe_demotion(const SideEvidence& side, const SideEvidence& other) {
  if (is_chosen_by_manager(side)) return "";
  if (is_chosen_by_manager(other))
    return ". Unless paused, the failover manager will demote this side on contact, which can discard its "
           "writes";
  return side.may_be_demoted || side.is_named.has_value()
             ? ". A failover manager may demote this side, which can discard its writes"
             : "";
}

std::string_view describe_side_writes(const SideEvidence& side) {
  using enum SideEvidence::Traffic;
  if (!side.has_log) return "acts as a leader";
  if (side.traffic == steady) return "is receiving writes";
  if (side.since_fork == ClientWrites::none || has_nothing_to_lose(side))
    return "has had no writes since the split";
  if (side.since_fork == ClientWrites::some)
    return side.traffic == idle ? "is idle after writes since the split" : "has had writes since the split";
  return side.traffic == idle ? "is idle after possible writes since the split"
                              : "may have had writes since the split";
}

std::string tabulate_unshared_data(const SideEvidence& side) {
  if (!side.unshared) return "unknown, no common history";
  if (has_nothing_to_lose(side)) return "none";
  const auto [amount, unit] = *side.unshared;
  if (amount == 0) return "none seen yet";
  if (unit == PositionUnit::bytes)
    return fmt::format("up to {} of log", print_bytes(round_to_one_digit(amount, true)));
  const auto count = round_to_one_digit(amount, false);
  return fmt::format("at least {:.0f} transaction{}", count, count == 1 ? "" : "s");
}

std::string_view tabulate_manager(const SideEvidence& side, const SideEvidence& other) {
  if (is_chosen_by_manager(side)) return "names this side";
  if (is_chosen_by_manager(other))
    return "unless paused, will demote this side on contact, which can discard its writes";
  return describe_demotion(side, other).empty() ? "" : "may demote this side, which can discard its writes";
}

}  // namespace

SplitAdvice advise_side(const SideEvidence& side, const SideEvidence& other, unsigned leaders) {
  using enum SideEvidence::State;
  if (side.state == following) return SplitAdvice::rejoined;
  if (other.state == following) return SplitAdvice::kept;
  if (side.state == unreachable) return SplitAdvice::unreachable;
  if (leaders == 1 && side.state == stopped && other.state == leading) return SplitAdvice::save;
  if (leaders == 1 && side.state == leading && other.state == stopped)
    return is_favoured(side, other) ? SplitAdvice::keep : SplitAdvice::undecided;
  if (leaders != 2 || side.state != leading || other.state != leading) return SplitAdvice::undecided;
  const bool wins = is_favoured(side, other);
  if (wins == is_favoured(other, side)) return SplitAdvice::undecided;
  return wins ? SplitAdvice::keep : SplitAdvice::stop;
}

std::string describe_side(const SideEvidence& side, const SideEvidence& other, Fencing fencing) {
  using enum SideEvidence::State;
  if (side.state == unreachable) return "does not report its role";
  if (side.state == stopped)
    return "is no longer a leader" + (side.unshared ? describe_unshared_data(side) : "");
  if (side.state == following) return "has rejoined the cluster";

  std::vector<std::string> clauses;
  const auto* const follower = fencing == Fencing::fenced || !side.has_log ? "follower" : "replica";
  if (const auto count = side.followers.value_or(0); count > 0) {
    clauses.push_back(fmt::format("has {} {}{}", count, follower, count == 1 ? "" : "s"));
  } else if (side.followers && side.has_log) {
    clauses.push_back(fmt::format("has no {}s", follower));
  }
  if (const auto peak = side.peak_connections)
    clauses.push_back(fmt::format("was seen with up to {:.0f} connection{} (including monitoring)",
                                  round_to_one_digit(*peak, true), *peak == 1 ? "" : "s"));
  if (side.is_named == true) clauses.emplace_back("is named by the failover manager");
  if (side.holds_lock.has_value())
    clauses.emplace_back(*side.holds_lock ? "holds the leader lock" : "does not hold the leader lock");

  std::string out(describe_side_writes(side));
  for (const auto& clause : clauses) out.append(&clause == &clauses.back() ? " and " : ", ").append(clause);
  if (!side.has_log || fencing == Fencing::fenced) return out;
  if (side.unshared || other.state == leading) out += describe_unshared_data(side);
  return out.append(describe_demotion(side, other));
}

SideCells tabulate_side(const SideEvidence& side, const SideEvidence& other, Fencing fencing) {
  using enum SideAspect;
  SideCells out;
  if (side.state != SideEvidence::State::leading || other.state != SideEvidence::State::leading) return out;
  const auto cell = [&out](SideAspect aspect) -> std::string& { return out.at(std::to_underlying(aspect)); };
  cell(followers) = side.followers ? std::to_string(*side.followers) : "unknown";
  if (side.peak_connections)
    cell(connections) =
        fmt::format("up to {:.0f} with monitoring", round_to_one_digit(*side.peak_connections, true));
  if (side.holds_lock.has_value()) cell(leader_lock) = *side.holds_lock ? "held" : "not held";
  if (side.is_named.has_value())
    cell(manager) = *side.is_named ? "names this side" : "does not name this side";
  if (!side.has_log) return out;
  cell(writes) = describe_side_writes(side);
  if (fencing == Fencing::fenced) return out;
  cell(unshared_data) = tabulate_unshared_data(side);
  cell(manager) = tabulate_manager(side, other);
  return out;
}

}  // namespace qw::signals
