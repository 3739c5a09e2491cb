#include "daemon/alerting/causes/own_clock.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace qw::causes {
namespace {

bool disputes_own_clock(const TargetState* target) {
  return target->own_clock_wrong.rounds > 0;
}

/// A single server may run on the daemon's machine under another address, and then shares its clock.
bool can_confirm_own_clock(const TargetState& target) {
  return !disputes_own_clock(&target) && !target.forwarded && target.members.size() > 1;
}

}  // namespace

std::optional<double> offset_of_majority(const TargetState& target) {
  const auto found = std::ranges::find_if(target.members, [](const MemberState& member) {
    return member.clock.skewed && !member.clock.outlier && member.clock.offset_seconds;
  });
  return found == target.members.end() ? std::nullopt : found->clock.offset_seconds;
}

bool is_own_clock_wrong(std::span<const TargetState* const> targets, std::string_view own_host) {
  const auto disputing = std::ranges::find_if(targets, disputes_own_clock);
  if (disputing == targets.end()) return false;
  // The targets have different tolerances, so the offsets are compared with the disputed one.
  const double tolerance = std::abs(offset_of_majority(**disputing).value_or(0)) / 2;

  std::set<std::string_view> agreeing, disagreeing;
  for (const auto* target : targets) {
    for (const auto& member : target->members) {
      const auto& offset = member.clock.offset_seconds;
      if (!offset || member.host.empty() || member.host == own_host) continue;
      if (std::abs(*offset) >= tolerance) {
        disagreeing.insert(member.host);
      } else if (can_confirm_own_clock(*target) && !member.clock.outlier) {
        agreeing.insert(member.host);
      }
    }
  }
  // After a step of the daemon's clock, some targets still have offsets from before it.
  for (const auto host : disagreeing) agreeing.erase(host);
  const auto votes = agreeing.size() + 1;  // with the daemon's own
  return agreeing.empty() || votes <= disagreeing.size();
}

}  // namespace qw::causes
