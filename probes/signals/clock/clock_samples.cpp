#include "probes/signals/clock/clock_samples.hpp"

#include <array>

#include "daemon/core/model/metric_names.hpp"
#include "probes/signals/clock/clock.hpp"

namespace qw::signals {
namespace {

using enum MetricType;

constexpr MetricFamily kOffset{
    metric::kClockOffsetSeconds, gauge,
    "Offset of the member's clock from the local clock, ± quorumwatch_clock_bound_seconds. Positive if the "
    "member is ahead. source=\"all\" is the interval that most sources agree on.",
    "member source"};
constexpr MetricFamily kBound{
    metric::kClockBoundSeconds, gauge,
    "Error bound of the member's clock offset: half the width of the interval that contains the true offset.",
    "member source"};
constexpr MetricFamily kState{
    metric::kClockState, gauge,
    "Whether the member's clock offset is confirmed to exceed quorumwatch_clock_limit_seconds "
    "(proved_skewed), confirmed to be within it (proved_in_sync), or neither (cannot_prove, also used for "
    "unreachable members).",
    "member state"};
constexpr MetricFamily kLimit{metric::kClockLimitSeconds, gauge,
                              "Clock offset threshold from the clock profile. Clock states use the critical "
                              "threshold, or the warning threshold if the profile has no critical one.",
                              "profile severity"};
constexpr MetricFamily kSkew{metric::kClockSkewSeconds, gauge,
                             "Lower and upper bound of the largest clock difference between any two members.",
                             "bound"};
constexpr MetricFamily kSkewState{
    metric::kClockSkewState, gauge,
    "Whether the clock difference between members is confirmed to exceed the threshold for at least one "
    "pair, confirmed to be within it for all pairs, or neither.",
    "state"};
constexpr MetricFamily kOutlier{metric::kClockOutlier, gauge,
                                "Whether the member's clock is confirmed to disagree with every majority of "
                                "members. Absent with fewer than 3 members or if no majority agrees.",
                                "member"};
constexpr MetricFamily kOwnOutlier{
    metric::kClockOwnOutlier, gauge,
    "Whether the local clock is confirmed to disagree with every majority of members.", ""};
constexpr MetricFamily kFalsetickers{
    "quorumwatch_clock_falsetickers", gauge,
    "Number of sources for the member's clock offset that contradict the other sources.", "member"};
constexpr MetricFamily kSteps{
    metric::kClockStepsTotal, counter,
    "Times that the member's clock was stepped. Steps of the local clock are not counted.",
    "member direction"};
constexpr MetricFamily kLastStep{
    metric::kClockLastStepSeconds, gauge,
    "Size of the last step of the member's clock, in either direction. Absent 10 minutes after the step.",
    "member"};
constexpr MetricFamily kSlewing{
    metric::kClockSlewing, gauge,
    "Whether the member's clock rate differs from the local clock's enough to indicate slewing.", "member"};

constexpr MetricFamily kClaimedOffset{metric::kClockClaimedOffsetSeconds, gauge,
                                      "The member's self-reported offset from true time. Positive if the "
                                      "member is ahead. Unreliable if the clock is wrong.",
                                      "member source"};
constexpr MetricFamily kClaimedBound{
    metric::kClockClaimedBoundSeconds, gauge,
    "Error bound that the member reports for its self-reported clock offset.", "member source"};
constexpr MetricFamily kSynchronised{metric::kClockSynchronised, gauge,
                                     "Whether the member reports that its clock is synchronised.",
                                     "member source"};
constexpr MetricFamily kLeap{
    "quorumwatch_clock_leap_pending", gauge,
    "Leap second announced by the member: 1 for insertion, -1 for deletion, 0 for none.", "member source"};
constexpr MetricFamily kStratum{
    "quorumwatch_clock_stratum", gauge,
    "The member's self-reported NTP stratum (its distance from a reference clock).", "member source"};
constexpr MetricFamily kFrequency{
    "quorumwatch_clock_frequency_error_ratio", gauge,
    "The member's self-reported oscillator frequency error. Positive if fast; 1e-6 is 1 ppm.",
    "member source"};

constexpr MetricFamily kOwnSteps{metric::kClockOwnStepsTotal, counter,
                                 "Times that the local clock was stepped.", "direction"};
constexpr MetricFamily kSuspended{"quorumwatch_clock_suspended_seconds_total", counter,
                                  "Time that this host has spent suspended since the first probe round.", ""};

constexpr const MetricFamily* kFamilies[] = {
    &kOffset,     &kBound,        &kState,     &kLimit,    &kSkew,          &kSkewState,    &kOutlier,
    &kOwnOutlier, &kFalsetickers, &kSteps,     &kSlewing,  &kClaimedOffset, &kClaimedBound, &kSynchronised,
    &kLeap,       &kStratum,      &kFrequency, &kOwnSteps, &kSuspended,     &kLastStep};

constexpr std::string_view kSkewed = "proved_skewed", kInSync = "proved_in_sync", kNeither = "cannot_prove";
constexpr std::array kStates{kSkewed, kInSync, kNeither};

std::string_view state_of(Nanoseconds at_least, Nanoseconds at_most, Nanoseconds limit) {
  if (at_least > limit) return kSkewed;
  return at_most <= limit ? kInSync : kNeither;
}

void add_offset(std::string_view member, std::string_view source, const ClockInterval& offset, Samples& out) {
  out.add(kOffset, seconds(offset.middle()), {{"member", member}, {"source", source}});
  out.add(kBound, seconds(offset.half()), {{"member", member}, {"source", source}});
}

void add_member(const ClockOfMember& clock, const ClockProfile& profile, Samples& out) {
  std::string_view state = kNeither;
  if (clock.verdict) {
    const auto& [offset, falsetickers] = *clock.verdict;
    state = state_of(offset.at_least(), offset.at_most(), profile.limit());
    add_offset(clock.member, "all", offset, out);
    out.add(kFalsetickers, static_cast<double>(falsetickers), {{"member", clock.member}});
  }
  for (const auto& [source, offset] : clock.sources) add_offset(clock.member, source, offset, out);
  for (const auto one : kStates) {
    out.add(kState, one == state ? 1 : 0, {{"member", clock.member}, {"state", one}});
  }
  const std::initializer_list<std::pair<std::string_view, std::uint64_t>> steps{
      {"forward", clock.steps_forward}, {"backward", clock.steps_backward}};
  for (const auto& [direction, count] : steps) {
    out.add(kSteps, static_cast<double>(count), {{"member", clock.member}, {"direction", direction}});
  }
  if (clock.recent_step) out.add(kLastStep, seconds(*clock.recent_step), {{"member", clock.member}});
  out.add(kSlewing, clock.slewing ? 1 : 0, {{"member", clock.member}});
}

void add_skew(std::span<const ClockInterval> offsets, bool all_seen, Nanoseconds limit, Samples& out) {
  const auto apart = spread(offsets);
  if (!apart) return;
  out.add(kSkew, seconds(apart->at_least), {{"bound", "lower"}});
  out.add(kSkew, seconds(apart->at_most), {{"bound", "upper"}});
  auto state = state_of(apart->at_least, apart->at_most, limit);
  if (state == kInSync && !all_seen) state = kNeither;
  for (const auto one : kStates) out.add(kSkewState, one == state ? 1 : 0, {{"state", one}});
}

/// With two clocks nobody can tell which is wrong; when they agree, they can tell that ours is.
void add_blame(std::span<const ClockOfMember> members, std::span<const ClockInterval> offsets,
               Nanoseconds limit, Samples& out) {
  if (offsets.size() < 2) return;
  const ClockCourt court(offsets, limit);
  if (!court.agreed()) return;
  out.add(kOwnOutlier, court.guilty({}) ? 1 : 0);
  if (offsets.size() < 3) return;
  for (const auto& clock : members) {
    if (!clock.verdict) continue;
    out.add(kOutlier, court.guilty(clock.verdict->offset) ? 1 : 0, {{"member", clock.member}});
  }
}

}  // namespace

void add_clock_samples(std::span<const ClockOfMember> members, const ClockProfile& profile, Samples& out) {
  if (members.empty()) return;
  out.add(kLimit, seconds(profile.warning), {{"profile", profile.name}, {"severity", "warning"}});
  if (profile.critical) {
    out.add(kLimit, seconds(*profile.critical), {{"profile", profile.name}, {"severity", "critical"}});
  }
  std::vector<ClockInterval> offsets;
  for (const auto& clock : members) {
    add_member(clock, profile, out);
    if (clock.verdict) offsets.push_back(clock.verdict->offset);
  }
  add_skew(offsets, offsets.size() == members.size(), profile.limit(), out);
  add_blame(members, offsets, profile.limit(), out);
}

void add_claim_samples(const ClockState& claim, Samples& out) {
  const std::array<Samples::Label, 2> labels{{{"member", claim.member}, {"source", claim.source}}};
  const auto add = [&](const MetricFamily& family, double value) { out.add(family, value, labels); };
  if (claim.offset) add(kClaimedOffset, seconds(*claim.offset));
  if (claim.bound) add(kClaimedBound, seconds(*claim.bound));
  if (claim.synchronised) add(kSynchronised, *claim.synchronised ? 1 : 0);
  if (claim.leap) add(kLeap, *claim.leap);
  if (claim.stratum) add(kStratum, *claim.stratum);
  if (claim.frequency_error) add(kFrequency, *claim.frequency_error);
}

void add_own_clock_samples(const OwnClock& own, Samples& out) {
  out.add(kOwnSteps, static_cast<double>(own.steps_forward()), {{"direction", "forward"}});
  out.add(kOwnSteps, static_cast<double>(own.steps_backward()), {{"direction", "backward"}});
  out.add(kSuspended, seconds(own.suspended()));
}

std::span<const MetricFamily* const> Clocks::families() {
  return kFamilies;
}

}  // namespace qw::signals
