#include "probes/signals/service/restarts.hpp"

#include <algorithm>

#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {
namespace {

/// Servers truncate their uptime to seconds, and some cache it.
constexpr Nanoseconds kUptimeTolerance = std::chrono::seconds(2);
constexpr std::size_t kRunsKept = 8;
constexpr std::size_t kMaxProcesses = 4096;
constexpr Nanoseconds kProcessKept = std::chrono::minutes(20);

}  // namespace

/// An address that leads to several servers returns older processes and known runs, which are no restarts.
bool Restarts::has_restarted(const Member& member, const MemberProcess& process) {
  const auto& last = member.last;
  if (process.uptime && *process.uptime > process.asked.received - last.asked.sent + kUptimeTolerance)
    return false;
  if (!process.run.empty() && !last.run.empty())
    return std::ranges::find(member.runs, process.run) == member.runs.end();
  if (!process.uptime || !last.uptime) return false;
  return *process.uptime + kUptimeTolerance < *last.uptime + (process.asked.sent - last.asked.received);
}

void Restarts::observe(const Facts& facts) {
  for (auto& [name, member] : members_) member.is_listed = false;
  for (const auto& process : facts.processes) {
    const bool is_known = members_.contains(process.member);
    if (!is_known && members_.size() >= kMaxProcesses) continue;
    auto& member = members_[process.member];
    if (is_known && has_restarted(member, process)) ++member.restarts;
    if (std::ranges::find(member.runs, process.run) == member.runs.end()) member.runs.push_back(process.run);
    if (member.runs.size() > kRunsKept) member.runs.erase(member.runs.begin());
    member.last = process;
    member.last_probed = process.asked.received;
    member.is_listed = true;
  }
  for (const auto& responded : facts.responded) {
    if (const auto known = members_.find(responded.member); known != members_.end())
      known->second.is_listed = true;
  }
  for (const auto& failure : facts.unanswered) {
    const auto known = members_.find(failure.member);
    if (known == members_.end()) continue;
    known->second.last_probed = failure.asked.received;
    known->second.is_listed = true;
  }
}

void Restarts::report(SteadyTime now, Samples& out) {
  std::erase_if(members_, [now](const auto& entry) { return now - entry.second.last_probed > kProcessKept; });
  for (const auto& [name, member] : members_) {
    if (member.is_listed) out.add(kMemberRestarts, static_cast<double>(member.restarts), {{"member", name}});
  }
}

}  // namespace qw::signals
