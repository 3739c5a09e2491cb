#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "daemon/base/duration.hpp"
#include "daemon/causes/diagnoses.hpp"

namespace qw::causes {
namespace {

/// Two offsets within this fraction of each other come from the same wrong clock.
constexpr double kSameOffset = 0.25;

/// Two significant digits, so that measurement noise does not change the summary.
std::string offset_in_words(double seconds) {
  const double step = std::pow(10.0, std::floor(std::log10(std::max(std::abs(seconds), 1e-6))) - 1);
  return fmt::format("{} {}", spoken_duration(std::round(seconds / step) * step),
                     seconds > 0 ? "ahead" : "behind");
}

Cause skewed_clock(std::string_view host, double offset_seconds, WallTime since) {
  return {.kind = Kind::clock_skewed,
          .host = std::string(host),
          .since = since,
          .summary = fmt::format("The clock of host {} is {}.", host, offset_in_words(offset_seconds))};
}

bool shows_skew(const MemberState& member) {
  return member.clock.skewed || member.clock.outlier || member.clock.rejects_certificate;
}

void add_skewed_members(const TargetState& target, const AtFault& explained, Cause& cause) {
  Affected affected{.target = target.id, .members = {}, .whole = true};
  for (const auto& member : target.members) {
    if (!shows_skew(member)) continue;
    if (explained(member)) {
      affected.members.push_back(member.name);
    } else {
      affected.whole = false;
    }
  }
  if (!affected.members.empty()) cause.affected.push_back(std::move(affected));
}

/// Seen from a host whose clock is wrong, every other clock is off by the same amount.
void find_own_clock(const Hosts& hosts, Causes& out) {
  for (const auto* witness : hosts.targets) {
    if (!hosts.confirms(witness->own_clock_wrong)) continue;
    std::vector<double> offsets;
    for (const auto& member : witness->members) {
      if (member.clock.skewed && !member.clock.outlier && member.clock.offset_seconds)
        offsets.push_back(*member.clock.offset_seconds);
    }
    if (offsets.empty()) continue;
    const double others = offsets.front();
    auto cause = skewed_clock(hosts.own, -others, witness->own_clock_wrong.began);
    cause.evidence = {describe(witness->id) +
                      ": the clock of quorumwatch disagrees with the majority of the members"};
    const auto explained = [&](const MemberState& member) {
      if (member.host == hosts.own) return true;
      const auto& offset = member.clock.offset_seconds;
      return !member.clock.outlier && offset && std::abs(*offset - others) <= std::abs(others) * kSameOffset;
    };
    for (const auto* target : hosts.targets) add_skewed_members(*target, explained, cause);
    out.push_back(std::move(cause));
    return;
  }
}

}  // namespace

void find_skewed_clocks(const Hosts& hosts, Causes& out) {
  // Offsets are measured against the daemon's clock, so they blame no other host while that clock is wrong.
  if (std::ranges::any_of(hosts.targets,
                          [](const TargetState* one) { return one->own_clock_wrong.rounds > 0; })) {
    if (!hosts.own.empty()) find_own_clock(hosts, out);
    return;
  }
  for (const auto& [name, endpoints] : hosts.by_name) {
    const auto witness = std::ranges::find_if(endpoints, [&](const Endpoint& one) {
      return hosts.confirms(one.member->wrong_clock) && one.member->clock.offset_seconds &&
             !one.target->forwarded;
    });
    if (witness == endpoints.end()) continue;
    auto cause =
        skewed_clock(name, *witness->member->clock.offset_seconds, witness->member->wrong_clock.began);
    const TargetState* previous = nullptr;
    for (const auto& [target, member] : endpoints) {
      if (member->wrong_clock)
        cause.evidence.push_back(fmt::format("{}: the clock of {} disagrees with the majority of the members",
                                             describe(target->id), member->name));
      if (std::exchange(previous, target) != target)
        add_skewed_members(*target, [&](const MemberState& one) { return one.host == cause.host; }, cause);
    }
    out.push_back(std::move(cause));
  }
}

}  // namespace qw::causes
