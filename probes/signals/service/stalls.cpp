#include "probes/signals/service/stalls.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace qw::signals {
namespace {

/// Just under the default interval. The verdict adds up short stalls, so it must see each of them.
constexpr Nanoseconds kShortestStall = std::chrono::seconds(4);
/// Some servers refresh the counters of their clients only every 5 s.
constexpr Nanoseconds kShortestStallOfClients = std::chrono::seconds(10);
/// Clients that time out and try again are not waiting in every round.
constexpr Nanoseconds kLongestRetry = std::chrono::seconds(10);

}  // namespace

std::vector<ServiceResult> Stalls::observe(const Facts& facts) {
  std::vector<ServiceResult> stalled;
  const auto before = std::exchange(waits_, {});
  for (const auto& [key, wait] : before) {
    if (wait.kept_until && latest_ <= *wait.kept_until)
      waits_.emplace(key, wait).first->second.has_paused = true;
  }
  for (const auto& work : facts.pending_work) {
    latest_ = std::max(latest_, work.asked.sent);
    if (work.waiting < (work.may_be_routine ? 2U : 1U)) continue;
    const std::pair key(work.member, work.what);
    const auto known = before.find(key);
    const bool stands_still = known != before.end() && known->second.progress == work.progress &&
                              (!known->second.has_paused || work.asked.sent <= known->second.kept_until);
    const auto since = stands_still ? known->second.since : work.asked.received;
    waits_[key] = {.progress = work.progress, .since = since, .kept_until = {}};
    if (work.may_be_routine) waits_[key].kept_until = work.asked.received + kLongestRetry;
    if (work.asked.sent - since < (work.may_be_routine ? kShortestStallOfClients : kShortestStall)) continue;
    stalled.push_back({.member = work.member,
                       .asked = {.sent = since, .received = work.asked.sent},
                       .operation = work.operation,
                       .outcome = ServiceOutcome::unavailable,
                       .reported = true,
                       .essential = work.essential,
                       .reason = fmt::format("{}, and none completes", work.what),
                       .disk = work.on_disk ? DiskFault::stalled : DiskFault::none,
                       .limited = work.limited,
                       .may_be_routine = work.may_be_routine,
                       .ended_by = work.needs_progress ? work.what : ""});
  }
  return stalled;
}

}  // namespace qw::signals
