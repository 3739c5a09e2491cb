#include "probes/signals/service/service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <span>
#include <string_view>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/visibility.hpp"
#include "probes/signals/service/service_metrics.hpp"

namespace qw::signals {
namespace {

/// Three failed rounds at the default interval.
constexpr Nanoseconds kOutageLimit = std::chrono::seconds(8);
/// A stall is inferred from counters, so it needs more time than a failed request.
constexpr Nanoseconds kStallLimit = std::chrono::seconds(20);
/// Longer than the lock of a backup, or the pause of a planned failover.
constexpr Nanoseconds kRoutineLimit = std::chrono::minutes(1);
/// What a failure adds to its duration after rounds without evidence. A restart is then no outage, but a
/// server that alternates between crashing and refusing is.
constexpr Nanoseconds kCreditAfterGap = std::chrono::seconds(3);
constexpr Nanoseconds kFailureKept = std::chrono::minutes(2);
/// Checks do not run in every round.
constexpr Nanoseconds kSuccessKept = std::chrono::minutes(5);
/// Member names also come from servers.
constexpr std::size_t kMaxServiceStates = 4096;

/// The server's own words explain more than a timeout does.
enum ReasonRank : std::uint8_t { kByTimeout = 1, kByStall, kByRefusal };

std::string name_of(Operation operation) {
  return std::string(kOperationNames.at(std::to_underlying(operation)));
}

/// How long a failover may delay a request. A fenced leader that is being replaced steps down after an
/// election timeout, and the rest of the failover is no longer its failure.
Nanoseconds failover_allowance(const ServiceResult& result, const Traits& traits) {
  const auto failover = traits.failover_time.value_or(Nanoseconds{});
  const bool is_of_leader = result.essential && !result.member.empty() && traits.fencing == Fencing::fenced;
  return is_of_leader && traits.election_timeout ? std::min(failover, *traits.election_timeout) : failover;
}

/// Whether the error shows that the member's host is reachable, and that the server is down or hangs.
bool is_servers_fault(const Unanswered& member) {
  const auto kind = member.error.kind();
  return kind == ErrorKind::refused ||
         (kind == ErrorKind::timeout && is_lost(member.error) && member.error.step() > ErrorStep::connect);
}

bool has_other_leader(const Unanswered& server, const Facts& facts) {
  return std::ranges::any_of(facts.claims, [&server](const LeadershipClaim& claim) {
    return claim.claim == Claim::leader && claim.scope == server.scope;
  });
}

/// A server that has no connection left for the probe has none for other new clients either.
ServiceResult refusal_of_full_server(const Unanswered& server, const Facts& facts) {
  const auto follows_it = [&server](const LeadershipClaim& claim) { return claim.follows == server.member; };
  const bool are_all_full = facts.responded.empty() &&
                            std::ranges::all_of(facts.unanswered, codes::is_server_full, &Unanswered::error);
  return {.member = server.member,
          .asked = server.asked,
          .outcome = ServiceOutcome::refused,
          .reported = true,
          .essential = are_all_full ||
                       (std::ranges::any_of(facts.claims, follows_it) && !has_other_leader(server, facts)),
          .reason = "new connections fail: " + server.error.message(),
          .disk = server.error.code() == codes::kDiskFull ? DiskFault::full : DiskFault::none};
}

}  // namespace

/// Without a reachable member there is no write to fail. A daemon that is cut off must not report an outage,
/// so a connection that times out does not count.
std::optional<ServiceResult> Service::find_total_outage(const Facts& facts) {
  for (const auto& result : facts.service) {
    if (result.operation != Operation::write || result.reported || result.outcome == ServiceOutcome::skipped)
      continue;
    checks_writes_ = true;
    return std::nullopt;
  }
  if (!checks_writes_ || !facts.responded.empty() || facts.unanswered.empty() ||
      !std::ranges::all_of(facts.unanswered, is_servers_fault))
    return std::nullopt;
  const auto& first = facts.unanswered.front();
  return ServiceResult{
      .member = {},
      .asked = first.asked,
      .operation = Operation::write,
      .outcome = ServiceOutcome::unavailable,
      .essential = true,
      .reason = fmt::format("all members are down or hang ({}: {})", first.member, first.error.message())};
}

void Service::observe(const Facts& facts) {
  readings_.clear();
  limited_.clear();
  progress_.observe(facts);
  const auto stalled = stalls_.observe(facts);
  for (auto& [key, state] : states_) {
    if (!state.failure) continue;
    state.failure->interrupted = !std::exchange(state.failure->current, false);
  }

  SteadyTime now;
  for (const auto& result : facts.service) {
    now = std::max(now, result.asked.received);
    if (result.outcome == ServiceOutcome::refused) add_failure(result, kOutageLimit, kByRefusal);
    if (result.outcome == ServiceOutcome::unavailable)
      add_failure(result, kOutageLimit + failover_allowance(result, facts.traits), kByTimeout);
  }
  for (const auto& member : facts.unanswered) {
    if (codes::is_server_full(member.error))
      add_failure(refusal_of_full_server(member, facts), kOutageLimit, kByRefusal);
  }
  if (const auto outage = find_total_outage(facts)) {
    now = std::max(now, outage->asked.received);
    add_failure(*outage, kOutageLimit + failover_allowance(*outage, facts.traits), kByTimeout);
  }
  for (const auto& result : stalled)
    add_failure(result, kStallLimit + failover_allowance(result, facts.traits), kByStall);
  for (const auto& result : refusals_.observe(facts))
    add_failure(result, kStallLimit + failover_allowance(result, facts.traits), kByStall);

  for (const auto& result : facts.service) {
    if (result.outcome != ServiceOutcome::succeeded || states_.size() >= kMaxServiceStates) continue;
    auto& state = states_[{result.operation, result.member}];
    // One write can succeed while others are refused, for example in another virtual host.
    if (state.failure && state.failure->current) continue;
    state.success = result.asked;
    state.failure.reset();
    const auto whole = states_.find({result.operation, ""});
    if (whole != states_.end() && whole->second.failure && !whole->second.failure->current)
      whole->second.failure.reset();
  }

  for (const auto& trip : facts.round_trips) now = std::max(now, trip.asked.received);
  forget(facts, now);
  for (const auto operation : {Operation::read, Operation::write}) judge(operation, facts);
  report_limited();
}

void Service::add_failure(const ServiceResult& result, Nanoseconds limit, int rank) {
  progress_.add_failure(result);
  const Key key(result.operation, result.member);
  if (result.limited) {
    if (limited_.size() < kMaxServiceStates) limited_.try_emplace(key, sanitize(result.reason, 300));
    return;
  }
  if (result.may_be_routine) limit = std::max(limit, kRoutineLimit);
  if (states_.size() >= kMaxServiceStates && !states_.contains(key)) return;
  auto& state = states_[key];
  state.success.reset();

  // A check also times out if the daemon itself is paused, so one result must not prove an outage.
  const bool is_timeout_of_check = rank == kByTimeout && !result.reported;
  const auto began = is_timeout_of_check ? std::max(result.asked.sent, result.asked.received - kOutageLimit)
                                         : result.asked.sent;
  if (!state.failure) state.failure = Failure{.last = began};
  auto& failure = *state.failure;
  if (!std::exchange(failure.current, true)) {
    const auto step = std::max(result.asked.received - failure.last, Nanoseconds{});
    failure.lasted += failure.interrupted ? std::min(step, kCreditAfterGap) : step;
    failure.limit = limit;
    failure.essential = failure.checked = failure.blocked = false;
    failure.disk = DiskFault::none;
  }

  failure.last = std::max(failure.last, result.asked.received);
  // The metric is a fault only while it is not 0.
  failure.lasted = std::max({failure.lasted, result.asked.received - began, Nanoseconds(1)});
  failure.limit = std::min(failure.limit, limit);
  failure.essential = failure.essential || result.essential;
  failure.checked = failure.checked || !result.reported;
  failure.blocked = failure.blocked || result.blocked;
  if (result.disk != DiskFault::none) failure.disk = result.disk;

  // The reason is a label value, so it changes only for a better one.
  if (rank <= failure.rank) return;
  failure.rank = rank;
  failure.reason = sanitize(result.reason, 300);
}

void Service::forget(const Facts& facts, SteadyTime now) {
  if (states_.empty()) return;
  std::set<std::string_view> responded;
  for (const auto& response : facts.responded) responded.insert(response.member);
  std::set<Key> with_result;
  std::set<Key> skipped;
  for (const auto& result : facts.service) {
    (result.outcome == ServiceOutcome::skipped ? skipped : with_result)
        .emplace(result.operation, result.member);
  }

  for (auto entry = states_.begin(); entry != states_.end();) {
    auto& [key, state] = *entry;
    const auto& [operation, member] = key;
    const bool is_skipped = skipped.contains(key) || skipped.contains({operation, ""});
    const bool has_responded = responded.contains(member);
    if (state.failure && !state.failure->current) {
      // A statement ends when the member stops making it. A failed check ends when one succeeds.
      const bool has_ended = has_responded && !state.failure->checked;
      if (has_ended || now - state.failure->last > kFailureKept) state.failure.reset();
    }
    if (state.success && !with_result.contains(key)) {
      // Every write check reports a result, so a member without one is no longer written to.
      const bool is_valid = operation == Operation::read && has_responded && !is_skipped &&
                            now - state.success->received <= kSuccessKept;
      if (!is_valid) state.success.reset();
    }
    entry = state.success || state.failure ? std::next(entry) : states_.erase(entry);
  }
}

void Service::add_failure_readings(const Key& key, const std::string& reason) {
  const auto& [operation, member] = key;
  std::vector<std::pair<std::string, std::string>> labels{{"operation", name_of(operation)}};
  if (!member.empty()) labels.emplace(labels.begin(), "member", member);
  readings_.push_back({&kServiceUp, labels, 0, reason});
  labels.emplace_back("reason", reason);
  readings_.push_back({&kServiceFailure, std::move(labels), 1});
}

void Service::report_limited() {
  for (const auto& [key, reason] : limited_) {
    const auto state = states_.find(key);
    const bool has_worse = state != states_.end() && state->second.failure && state->second.failure->current;
    if (!has_worse) add_failure_readings(key, reason);
  }
}

void Service::judge(Operation operation, const Facts& facts) {
  std::vector<std::pair<std::string_view, const Failure*>> failing;
  bool any_succeeds = false;
  for (const auto& [key, state] : states_) {
    if (key.first != operation) continue;
    any_succeeds = any_succeeds || state.success;
    if (state.failure && state.failure->current) failing.emplace_back(key.second, &*state.failure);
  }
  if (failing.empty()) return;

  const auto name = name_of(operation);
  for (const auto& [member, failure] : failing) {
    add_failure_readings({operation, std::string(member)}, failure->reason);
    if (failure->disk == DiskFault::none || member.empty()) continue;
    Reading fault{&kMemberDiskFault,
                  {{"kind", std::string(kDiskFaultNames.at(std::to_underlying(failure->disk)))},
                   {"member", std::string(member)}},
                  1,
                  failure->reason};
    // Reads and writes may fail for the same reason.
    const auto is_same = [&fault](const Reading& reading) {
      return reading.family == fault.family && reading.labels == fault.labels;
    };
    if (std::ranges::none_of(readings_, is_same)) readings_.push_back(std::move(fault));
  }

  const auto is_essential = [](const auto& entry) { return entry.second->essential; };
  const auto overdue = [](const auto& entry) { return entry.second->lasted - entry.second->limit; };
  const auto is_checked = [](const auto& entry) { return entry.second->checked; };
  const auto is_blocked = [](const auto& entry) { return entry.second->blocked; };
  // A firewall spares connections from the member's own host, so those show nothing about other clients.
  const auto is_failing_or_local = [&](const auto& response) {
    return host_of(response.member) == facts.traits.own_host ||
           std::ranges::any_of(failing,
                               [&response](const auto& entry) { return entry.first == response.member; });
  };
  const auto half = (std::ssize(facts.responded) + std::ssize(facts.unanswered)) / 2;
  auto decisive = failing.begin();
  if (std::ranges::any_of(failing, is_essential)) {
    std::erase_if(failing, std::not_fn(is_essential));
    decisive = std::ranges::max_element(failing, {}, overdue);
  } else if (operation == Operation::read && std::ranges::count_if(failing, is_checked) > half) {
    // Clients stay with a member that responds with errors, so most of them fail.
    decisive += half;
    std::ranges::nth_element(failing, decisive, std::ranges::greater(), overdue);
  } else if (std::ranges::count_if(failing, is_blocked) > half &&
             std::ranges::all_of(facts.responded, is_failing_or_local)) {
    decisive = std::ranges::min_element(failing, {}, overdue);
  } else {
    // A member that makes no statement may be healthy, and so may an unreachable one.
    const bool covers_all =
        failing.size() >= facts.responded.size() || std::ranges::all_of(failing, is_checked);
    if (any_succeeds || !covers_all || failing.size() <= facts.unanswered.size()) return;
    decisive = std::ranges::min_element(failing, {}, overdue);
  }

  const auto& [member, failure] = *decisive;
  readings_.push_back({&kServiceOutage,
                       {{"operation", name}},
                       seconds(failure->lasted),
                       member.empty() ? failure->reason : fmt::format("{}: {}", member, failure->reason)});
  readings_.push_back({&kServiceOutageLimit, {{"operation", name}}, seconds(failure->limit)});
}

void Service::report(Samples& out) const {
  std::optional<Operation> checked;
  for (const auto& [key, state] : states_) {
    const auto operation = kOperationNames.at(std::to_underlying(key.first));
    const bool is_checked =
        state.success || (state.failure && state.failure->current && state.failure->checked);
    if (is_checked && std::exchange(checked, key.first) != key.first)
      out.add(kServiceChecked, 1, {{"operation", operation}});
    if (!state.success) continue;
    const Samples::Label both[] = {{"member", key.second}, {"operation", operation}};
    const auto labels = std::span(both).subspan(key.second.empty() ? 1 : 0);
    if (!limited_.contains(key)) out.add(kServiceUp, 1, labels);
    out.add(kServiceDuration, seconds(state.success->received - state.success->sent), labels);
  }
}

}  // namespace qw::signals
