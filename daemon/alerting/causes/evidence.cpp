#include "daemon/alerting/causes/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::causes {
namespace {

constexpr std::size_t kMaxFailureLines = 8;
constexpr std::size_t kMaxSuccessLines = 2;
constexpr std::size_t kLongestEvidence = 400;

std::string daemon_of(const Observation& one) {
  return one.origin.empty() ? "quorumwatch" : "the daemon on " + one.origin;
}

bool is_silence(const Observation& one) {
  const bool is_probe = one.step == Step::connect || one.step == Step::probe || one.step == Step::echo;
  return is_probe && (one.outcome == Outcome::timed_out || one.outcome == Outcome::no_route);
}

std::string describe_report(const Observation& one) {
  return fmt::format(
      "{} {}: {} {} {}", one.system, one.target, one.reporter,
      one.outcome == Outcome::stalled ? "is behind and receives nothing from" : "has lost its link to",
      one.member);
}

std::string describe_write(const Observation& one) {
  if (one.member.empty())
    return fmt::format("the file system {} on {} {}", one.detail, one.host,
                       one.outcome == Outcome::disk_full ? "is full" : "does not respond");
  return fmt::format("{} {}: {}: {}", one.system, one.target, one.member,
                     one.detail.empty() ? "writes fail" : one.detail);
}

std::string describe_packets(const Observation& one) {
  const auto path =
      fmt::format("between {} and {}", one.observer.empty() ? "quorumwatch" : one.observer, one.host);
  if (one.step == Step::large_echo)
    return fmt::format("packets of {:.0f} bytes are lost {}, but smaller ones pass", one.value, path);
  if (one.outcome == Outcome::lossy)
    return fmt::format("{:.0f}% of the packets are lost {}", one.value * 100, path);
  if (one.outcome == Outcome::slow)
    return fmt::format("the round-trip time {} is {}", path, spoken_duration(one.value));
  return fmt::format("{} receives the packets of {}, but no reply to its own", daemon_of(one), one.host);
}

std::string describe_failure(const Observation& one) {
  if (!one.reporter.empty()) return describe_report(one);
  if (one.step == Step::write) return describe_write(one);
  if (one.step == Step::login)
    return fmt::format("{} {}: {}: {}", one.system, one.target, one.member, one.detail);
  if (one.step == Step::clock)
    return fmt::format("{} {}: the clock of {} disagrees with the majority of the members", one.system,
                       one.target, one.member.empty() ? "quorumwatch" : one.member);
  if (one.step == Step::resolve)
    return fmt::format("the name of {} {}", one.member,
                       one.outcome == Outcome::timed_out ? "gets no DNS response" : "has no address");
  if (one.outcome == Outcome::refused)
    return fmt::format("{} refuses connections from {}", one.member, daemon_of(one));
  if (one.step == Step::request)
    return fmt::format("{} accepts connections from {}, but does not respond", one.member, daemon_of(one));
  return describe_packets(one);
}

void add_line(std::string line, std::vector<std::string>& lines) {
  line = sanitize(line, kLongestEvidence);
  if (std::ranges::find(lines, line) == lines.end()) lines.push_back(std::move(line));
}

/// Empty if the observation shows nothing about the hosts that failed.
std::string describe_success(const Observation& one, const std::set<std::string_view>& hosts) {
  if (one.failed() || one.step == Step::lead || one.observer == one.host || one.member.empty()) return "";
  if (!hosts.contains(one.host) && (one.reporter.empty() || !hosts.contains(one.observer))) return "";
  if (one.step == Step::replicate)
    return fmt::format("{} {}: {} replicates from {}", one.system, one.target, one.reporter, one.member);
  if (!one.reporter.empty() || one.step == Step::connect || one.step == Step::large_echo) return "";
  return fmt::format("{} responds to {}", one.member, daemon_of(one));
}

}  // namespace

std::vector<std::string> list_evidence(const Diagnosis& diagnosis,
                                       std::span<const Observation* const> observations) {
  std::map<std::string_view, std::set<std::string_view>> silent;  // by origin
  std::set<std::string_view> hosts;
  for (const auto* one : diagnosis.failures) {
    hosts.insert(one->host);
    if (one->reporter.empty() && is_silence(*one)) silent[one->origin].insert(one->member);
  }
  std::vector<std::string> lines;
  for (const auto& [origin, members] : silent) {
    if (lines.size() == kMaxFailureLines / 2) break;
    add_line(fmt::format("{} gets no response from {}", daemon_of({.origin = std::string(origin)}),
                         name_some(members)),
             lines);
  }
  for (const auto* one : diagnosis.failures) {
    if (lines.size() == kMaxFailureLines) break;
    if (!one->reporter.empty() || !is_silence(*one)) add_line(describe_failure(*one), lines);
  }
  using enum Resource::Type;
  for (const auto type : {host, monitor, resolver, account, clock}) {
    if (diagnosis.find(type) != nullptr) return lines;
  }
  const auto most = lines.size() + kMaxSuccessLines;
  const auto* const suspected_disk = diagnosis.find(disk);
  for (const auto* one : observations) {
    if (lines.size() == most) break;
    if (!one->failed() || one->step != Step::write || !one->member.empty()) continue;
    if (hosts.contains(one->host) || (suspected_disk != nullptr && suspected_disk->first == one->host))
      add_line(describe_write(*one), lines);
  }
  for (const auto* one : observations) {
    if (lines.size() == most) break;
    if (auto line = describe_success(*one, hosts);
        !line.empty() && one->at >= diagnosis.failures.front()->since)
      add_line(std::move(line), lines);
  }
  return lines;
}

}  // namespace qw::causes
