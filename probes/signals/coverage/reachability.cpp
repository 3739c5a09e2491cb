#include "probes/signals/coverage/reachability.hpp"

#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kMemberUp{
    metric::kMemberUp, MetricType::gauge,
    "Whether the member responded to the last probe. host is the name or IP address in the member's address, "
    "the name that `hosts` gives it, or the node of its Pod. 0 for a Pod that is still terminating after its "
    "grace period or after 5 minutes.",
    "member host"};
constexpr MetricFamily kMemberProbes{"quorumwatch_member_probes_total", MetricType::counter,
                                     "Probes of the member, one per probe round.", "member host"};
constexpr MetricFamily kMemberFailures{
    metric::kMemberProbeFailuresTotal, MetricType::counter,
    "Failed probes of the member. Absent until the first failure. reason is timeout, refused, unreachable, "
    "protocol, rejected, too_large, canceled, config, credentials or internal, or terminating for a Pod that "
    "responds after its grace period.",
    "member host reason"};
constexpr const MetricFamily* kReachabilityFamilies[] = {&kMemberUp, &kMemberProbes, &kMemberFailures};

/// Member names also come from servers, so those that are no longer probed are forgotten.
constexpr Nanoseconds kMemberKept = std::chrono::minutes(10);

}  // namespace

void Reachability::note(const std::string& member, const Error* failure, SteadyTime now) {
  auto& state = members_[member];
  if (std::exchange(state.probed, true)) return;
  state.last_probed = now;
  state.up = failure == nullptr;
  ++state.probes;
  if (failure != nullptr) ++state.failures[failure->kind()];
}

/// Only a member's own reply counts. Positions and scoped claims are often one member's report about another.
void Reachability::observe(const Facts& facts, SteadyTime now) {
  for (const auto& failure : facts.unanswered) note(failure.member, &failure.error, now);
  // Such a Pod serves no clients and blocks its replacement. It is still probed, since it may accept writes.
  for (const auto& pod : facts.traits.pods) {
    if (!pod.overdue || members_[pod.member].probed) continue;
    note(pod.member, nullptr, now);
    members_[pod.member].up = false;
    ++members_[pod.member].overdue;
  }
  for (const auto& trip : facts.round_trips) note(trip.member, nullptr, now);
  for (const auto& train : facts.trains) {
    if (train.received > 0) note(train.member, nullptr, now);
  }
  for (const auto& clock : facts.clocks) note(clock.member, nullptr, now);
  for (const auto& clock : facts.clock_states) note(clock.member, nullptr, now);
  for (const auto& claim : facts.claims) {
    if (claim.scope.empty() && (claim.votes || claim.claim != Claim::unknown))
      note(claim.member, nullptr, now);
  }
  for (const auto& answer : facts.name_answers) note(answer.member, nullptr, now);
  for (const auto& backend : facts.backends) note(backend.member, nullptr, now);
  // Probes that measure no round trips (certificates, local sockets) name members only in readings.
  if (facts.round_trips.empty()) {
    for (const auto& reading : facts.readings) {
      for (const auto& [label, value] : reading.labels) {
        if (label == "member") note(value, nullptr, now);
      }
    }
  }
  std::erase_if(members_, [now](const auto& entry) { return now - entry.second.last_probed > kMemberKept; });
}

std::size_t Reachability::report(Samples& out) {
  std::size_t written = 0;
  for (auto& entry : members_) {
    const auto& member = entry.first;
    auto& state = entry.second;
    if (!std::exchange(state.probed, false)) continue;
    const auto host = machine_of(out.tuning().get(), member);
    const auto add = [&](const MetricFamily& family, std::uint64_t value, std::string_view reason = {}) {
      const Samples::Label labels[] = {{"host", host}, {"member", member}, {"reason", reason}};
      out.add(family, static_cast<double>(value),
              std::span(labels).first(reason.empty() ? 2 : 3).subspan(host.empty() ? 1 : 0));
      ++written;
    };
    add(kMemberUp, state.up ? 1 : 0);
    add(kMemberProbes, state.probes);
    for (const auto& [kind, count] : state.failures) add(kMemberFailures, count, name(kind));
    if (state.overdue > 0) add(kMemberFailures, state.overdue, "terminating");
  }
  return written;
}

std::span<const MetricFamily* const> Reachability::families() {
  return kReachabilityFamilies;
}

}  // namespace qw::signals
