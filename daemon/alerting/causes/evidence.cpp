#include "daemon/alerting/causes/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/prose.hpp"

namespace qw::causes {
namespace {

constexpr std::size_t kMaxFailureLines = 8;
constexpr std::size_t kMaxSuccessLines = 2;
constexpr std::size_t kLongestEvidence = 400;

std::string daemon_of(const Observation& observation) {
  return observation.origin.empty() ? "quorumwatch" : "the daemon on " + observation.origin;
}

bool is_silence(const Observation& observation) {
  const bool is_probe =
      observation.step == Step::connect || observation.step == Step::probe || observation.step == Step::echo;
  return is_probe && (observation.outcome == Outcome::timed_out || observation.outcome == Outcome::no_route);
}

std::string describe_report(const Observation& observation) {
  return fmt::format("{} {}: {} {} {}", observation.system, observation.target, observation.reporter,
                     observation.outcome == Outcome::stalled ? "is behind and is not applying changes from"
                                                             : "has lost its link to",
                     observation.member);
}

std::string describe_write(const Observation& observation) {
  if (observation.member.empty())
    return fmt::format("the file system {} on {} {}", observation.detail, observation.host,
                       observation.outcome == Outcome::disk_full ? "is full" : "does not respond");
  return fmt::format("{} {}: {}: {}", observation.system, observation.target, observation.member,
                     observation.detail.empty() ? "writes fail" : observation.detail);
}

std::string describe_packets(const Observation& observation) {
  const auto path =
      fmt::format("between {} and {}", observation.observer.empty() ? "quorumwatch" : observation.observer,
                  observation.host);
  if (observation.step == Step::large_echo)
    return fmt::format("packets of {:.0f} bytes are lost {}, but smaller ones pass", observation.value, path);
  if (observation.outcome == Outcome::lossy)
    return fmt::format("{:.0f}% of the packets are lost {}", observation.value * 100, path);
  if (observation.outcome == Outcome::slow)
    return fmt::format("the round-trip time {} is {}", path, spoken_duration(observation.value));
  return fmt::format("{} receives the packets of {}, but no reply to its own", daemon_of(observation),
                     observation.host);
}

std::string describe_failure(const Observation& observation) {
  if (!observation.reporter.empty()) return describe_report(observation);
  if (observation.step == Step::write) return describe_write(observation);
  if (observation.step == Step::login)
    return fmt::format("{} {}: {}: {}", observation.system, observation.target, observation.member,
                       observation.detail);
  if (observation.step == Step::clock)
    return fmt::format("{} {}: the clock of {} disagrees with the majority of the members",
                       observation.system, observation.target,
                       observation.member.empty() ? "quorumwatch" : observation.member);
  if (observation.step == Step::resolve)
    return fmt::format("the name of {} {}", observation.member,
                       observation.outcome == Outcome::timed_out ? "gets no DNS response" : "has no address");
  if (observation.outcome == Outcome::refused)
    return fmt::format("{} {} connections from {}", observation.member,
                       observation.detail == kClosed ? "closes" : "refuses", daemon_of(observation));
  if (observation.step == Step::request)
    return fmt::format("{} accepts connections from {}, but does not respond", observation.member,
                       daemon_of(observation));
  return describe_packets(observation);
}

void add_line(std::string line, std::vector<std::string>& lines) {
  line = shorten(line, kLongestEvidence);
  if (std::ranges::find(lines, line) == lines.end()) lines.push_back(std::move(line));
}

/// Empty if the observation shows nothing about the hosts that failed.
std::string describe_success(const Observation& observation, const std::set<std::string_view>& hosts) {
  if (observation.failed() || observation.step == Step::lead || observation.observer == observation.host ||
      observation.member.empty())
    return "";
  if (!hosts.contains(observation.host) &&
      (observation.reporter.empty() || !hosts.contains(observation.observer)))
    return "";
  if (observation.step == Step::replicate)
    return fmt::format("{} {}: {} replicates from {}", observation.system, observation.target,
                       observation.reporter, observation.member);
  if (!observation.reporter.empty() || observation.step == Step::connect ||
      observation.step == Step::large_echo)
    return "";
  return fmt::format("{} responds to {}", observation.member, daemon_of(observation));
}

}  // namespace

std::vector<std::string> list_evidence(const Diagnosis& diagnosis,
                                       std::span<const Observation* const> observations) {
  std::map<std::string_view, std::set<std::string_view>> silent;  // by origin
  std::set<std::string_view> hosts;
  for (const auto* failure : diagnosis.failures) {
    hosts.insert(failure->host);
    if (failure->reporter.empty() && is_silence(*failure)) silent[failure->origin].insert(failure->member);
  }

  std::vector<std::string> lines;
  for (const auto& [origin, members] : silent) {
    if (lines.size() == kMaxFailureLines / 2) break;
    add_line(fmt::format("{} gets no response from {}", daemon_of({.origin = std::string(origin)}),
                         name_some(members)),
             lines);
  }
  for (const auto* failure : diagnosis.failures) {
    if (lines.size() == kMaxFailureLines) break;
    if (!failure->reporter.empty() || !is_silence(*failure)) add_line(describe_failure(*failure), lines);
  }

  using enum Resource::Type;
  for (const auto type : {host, monitor, resolver, account, clock}) {
    if (diagnosis.find(type) != nullptr) return lines;
  }

  const auto most = lines.size() + kMaxSuccessLines;
  const auto* const suspected_disk = diagnosis.find(disk);
  for (const auto* observation : observations) {
    if (lines.size() == most) break;
    if (!observation->failed() || observation->step != Step::write || !observation->member.empty()) continue;
    if (hosts.contains(observation->host) ||
        (suspected_disk != nullptr && suspected_disk->first == observation->host))
      add_line(describe_write(*observation), lines);
  }
  for (const auto* observation : observations) {
    if (lines.size() == most) break;
    if (auto line = describe_success(*observation, hosts);
        !line.empty() && observation->at >= diagnosis.failures.front()->since)
      add_line(std::move(line), lines);
  }
  return lines;
}

}  // namespace qw::causes
