#include "daemon/alerting/causes/settling.hpp"

#include <algorithm>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"

namespace qw::causes {
namespace {

/// Covers a probe's timeout, a replica's pause before it reconnects, and the age of a peer's observation.
constexpr Nanoseconds kAftermath = std::chrono::seconds(20);
/// One more probe round at the default interval.
constexpr Nanoseconds kOnset = std::chrono::seconds(6);

bool can_be_part_of_larger_fault(Kind kind) {
  return kind == Kind::process_unresponsive || kind == Kind::member_isolated || kind == Kind::link_fault ||
         kind == Kind::disk_fault || kind == Kind::host_partitioned;
}

}  // namespace

Settling::Identity Settling::identity_of(const Cause& cause) {
  return {cause.kind, cause.host, cause.peer, cause.member};
}

bool Settling::is_settled(const Finding& finding, SteadyTime now) const {
  const auto& cause = finding.cause;
  if (cause.kind == Kind::clock_skewed) return true;
  const auto identity = identity_of(cause);
  const bool is_small = can_be_part_of_larger_fault(cause.kind);
  if (const auto known = reported_.find(identity); known != reported_.end()) {
    if (!is_small || known->second.ended > now - kOnset) return true;
  }
  if (is_small && now - first_found_.at(identity) < kOnset) return false;
  return std::ranges::none_of(reported_, [&](const auto& entry) {
    const auto& earlier = entry.second;
    return earlier.ended != SteadyTime::max() && finding.failures.size() < earlier.most_failures &&
           (earlier.hosts.contains(cause.host) || earlier.hosts.contains(cause.peer) ||
            (has_several_paths(cause) &&
             std::ranges::any_of(
                 cause.hosts, [&](const auto& host) { return earlier.hosts.contains(host); })));
  });
}

void Settling::note_reported(const Finding& finding) {
  const auto& cause = finding.cause;
  auto& reported = reported_[identity_of(cause)];
  reported.ended = SteadyTime::max();
  reported.most_failures = std::max(reported.most_failures, finding.failures.size());
  reported.hosts.insert({cause.host, cause.peer});
  // These causes are at the daemon's end, so their remainders are on the hosts that it probes.
  if (cause.kind == Kind::monitor_isolated || cause.host.empty()) {
    for (const auto* failure : finding.failures) reported.hosts.insert(failure->host);
  }
  reported.hosts.erase("");
}

void Settling::withhold_unsettled(std::vector<Finding>& findings, SteadyTime now) {
  const auto before = std::exchange(first_found_, {});
  for (const auto& finding : findings) {
    const auto identity = identity_of(finding.cause);
    const auto known = before.find(identity);
    first_found_[identity] = known == before.end() ? now : known->second;
  }
  for (auto& [identity, reported] : reported_) {
    if (!first_found_.contains(identity)) reported.ended = std::min(reported.ended, now);
  }
  std::erase_if(reported_, [now](const auto& entry) { return entry.second.ended <= now - kAftermath; });
  std::erase_if(findings, [&](const Finding& finding) { return !is_settled(finding, now); });
  for (const auto& finding : findings) {
    if (finding.cause.kind != Kind::clock_skewed) note_reported(finding);
  }
}

}  // namespace qw::causes
