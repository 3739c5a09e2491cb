#include "daemon/web/pages/host_states.hpp"

#include <algorithm>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/stable_sort.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/web/pages/probe_failure.hpp"

namespace qw::status {
namespace {

using journal::Condition;
using journal::Severity;

using HostMap = std::map<std::string_view, HostState>;
using CellsByMember = std::map<std::string_view, HostCell*>;

constexpr HealthState kNoReply{.health = Health::failed, .word = "no reply"};

void worsen(HealthState& state, HealthState to) {
  if (to.health > state.health) state = to;
}

CellsByMember add_members(const Round& round, HostMap& hosts) {
  std::map<std::string_view, ProbeFailure> failures;
  for (const auto& failed : round.facts->unanswered) failures[failed.member] = failure_of(failed.error);

  CellsByMember out;
  for (const auto& [series, value] : round.samples) {
    if (series->family->name != metric::kMemberUp) continue;
    const auto member = series->labels.get("member");
    const auto host = machine_of(round.tuning.get(), member);
    if (host.empty()) continue;
    auto& cell = hosts[host].cells[round.target];
    ++cell.members;
    if (value == 0) {
      ++cell.down;
      const auto failure = failures[member];
      cell.state = {.health = Health::failed, .word = failure.word};
      cell.host_responded = cell.host_responded || failure.host_responded;
    }
    out[member] = &cell;
  }

  for (const auto& [series, value] : round.samples) {
    if (value != 1 || series->family->name != metric::kLeaderClaim || !series->labels.get("scope").empty())
      continue;
    if (const auto found = out.find(series->labels.get("member")); found != out.end())
      found->second->leader = true;
  }
  return out;
}

/// A subject is a member, possibly followed by its scope or by the probe method.
HostCell* find_cell(const CellsByMember& cells, std::string_view subject) {
  const auto found = cells.find(subject.substr(0, subject.find(' ')));
  return found == cells.end() ? nullptr : found->second;
}

std::string_view word_for(const Condition& condition) {
  const auto& what = condition.what;
  if (what == "link_down") return "link down";
  if (what == "lag") return "lagging";
  if (what == "not_serving") return "not serving";
  if (condition.kind == journal::Kind::clock) return "clock";
  if (condition.kind == journal::Kind::round_trip) return what.starts_with("slow") ? "slow" : "loss";
  return journal::name(condition.severity);
}

void add_condition(const Condition& condition, const CellsByMember& cells) {
  const auto health = condition.severity == Severity::critical ? Health::failed : Health::degraded;
  if (condition.kind == journal::Kind::split_brain && condition.subject.empty()) {
    for (const auto& [member, cell] : cells) {
      if (cell->leader) worsen(cell->state, {.health = health, .word = "split brain"});
    }
  } else if (auto* cell = find_cell(cells, condition.subject)) {
    worsen(cell->state, {.health = health, .word = word_for(condition)});
  }
}

/// The state of the host, and of its members that are at fault.
std::pair<HealthState, HealthState> states_of(causes::Kind kind) {
  switch (kind) {
    case causes::Kind::host_unreachable:
      return {{Health::failed, "unreachable"}, kNoReply};
    case causes::Kind::host_partitioned:
      return {{Health::failed, "partitioned"}, {Health::failed, "cut off"}};
    case causes::Kind::clock_skewed:
      return {{Health::failed, "clock skewed"}, {Health::failed, "clock"}};
    case causes::Kind::disk_fault:
      return {{Health::failed, "disk fault"}, {Health::degraded, "disk"}};
    case causes::Kind::link_fault:
    case causes::Kind::bad_path:
      return {{Health::degraded, "bad network path"}, {}};
    case causes::Kind::monitor_isolated:
    case causes::Kind::resolver_failing:
    case causes::Kind::login_rejected:
    case causes::Kind::process_unresponsive:
    case causes::Kind::member_isolated:
      break;
  }
  return {};
}

void add_cause(const causes::Cause& cause, std::string_view name, HostMap& hosts) {
  const auto host = hosts.find(name);
  if (host == hosts.end()) return;
  const auto [of_host, of_members] = states_of(cause.kind);
  worsen(host->second.state, of_host);
  for (auto& [target, cell] : host->second.cells) {
    const auto* affected = cause.find(target);
    if (affected == nullptr) continue;
    if (!affected->members.empty()) worsen(cell.state, of_members);
    // A timeout says nothing about the host, but the cause has other evidence.
    if (cause.kind == causes::Kind::process_unresponsive && cell.state.word == kNoReply.word)
      cell.host_responded = true;
  }
}

/// An isolated daemon cannot know whether a host that it does not reach is down.
void conclude(HostState& host, bool isolated) {
  constexpr HealthState kUnknown{.health = Health::unknown, .word = "unknown"};
  const bool all_down = std::ranges::all_of(
      host.cells, [](const auto& entry) { return entry.second.down == entry.second.members; });
  const bool unreachable = all_down && std::ranges::none_of(host.cells, [](const auto& entry) {
                             return entry.second.host_responded;
                           });
  if (all_down && !unreachable)
    worsen(host.state, {.health = Health::degraded, .word = "responds, but probes fail"});
  if (unreachable)
    host.state = isolated ? kUnknown : HealthState{.health = Health::failed, .word = "unreachable"};
  host.worst = host.state.health;
  for (auto& [target, cell] : host.cells) {
    if (unreachable && isolated) cell.state = kUnknown;
    host.worst = std::max(host.worst, cell.state.health);
  }
}

}  // namespace

std::vector<HostState> host_states(const View& view) {
  HostMap hosts;
  std::map<TargetId, CellsByMember> targets;
  for (const auto& round : view.snapshot->rounds) targets[round->target] = add_members(*round, hosts);
  for (const auto& condition : view.conditions) {
    const auto target = targets.find(condition.target);
    if (target != targets.end() && condition.severity != Severity::info)
      add_condition(condition, target->second);
  }
  for (const auto& cause : view.causes) {
    add_cause(cause, cause.host, hosts);
    add_cause(cause, cause.peer, hosts);
  }
  const bool isolated = std::ranges::any_of(view.causes, [](const causes::Cause& cause) {
    return std::ranges::any_of(cause.affected, &causes::Affected::blind) ||
           cause.kind == causes::Kind::monitor_isolated;
  });
  std::vector<HostState> out;
  for (auto& [name, host] : hosts) {
    host.name = name;
    conclude(host, isolated);
    out.push_back(std::move(host));
  }
  sort_stably(out, [](const HostState& host) { return numeric_order(host.name); });
  return out;
}

}  // namespace qw::status
