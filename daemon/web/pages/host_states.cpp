#include "daemon/web/pages/host_states.hpp"

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/probe_failure.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/incident_state.hpp"

namespace qw::status {
namespace {

using journal::Severity;

using HostMap = std::map<std::string_view, HostState>;
using CellsByMember = std::map<std::string_view, HostCell*>;

constexpr std::string_view kNoReply = "no reply";

void worsen(HealthState& state, Severity severity, std::string_view word) {
  const auto health = severity == Severity::critical ? Health::failed : Health::degraded;
  if (!word.empty() && health > state.health) state = {.health = health, .word = std::string(word)};
}

CellsByMember add_members(const Round& round, const Machines& machines, HostMap& hosts) {
  std::map<std::string_view, ProbeFailure> failures;
  for (const auto& failed : round.facts->unanswered) failures[failed.member] = failure_of(failed.error);

  for (const auto& shared : round.facts->observations) {
    if (shared.system == "host" && shared.step == Step::write && shared.failed() && !shared.host.empty())
      worsen(hosts[machines.name_of(shared.host)].state, Severity::warning, "disk fault");
  }

  CellsByMember out;
  for (const auto& [series, value] : round.samples) {
    if (series->family->name != metric::kMemberUp) continue;
    const auto member = series->labels.get("member");
    const auto host = machines.name_of(machine_of(round.tuning.get(), member));
    if (host.empty()) continue;
    auto& cell = hosts[host].cells[round.target];
    ++cell.members;
    if (value == 0) {
      ++cell.down;
      const auto failure = failures[member];
      cell.state = {.health = Health::failed, .word = std::string(failure.word)};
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

constexpr std::string_view kPrefixOfAlerts = "Quorumwatch";

void add_problem(const ListedProblem& problem, const CellsByMember& cells) {
  const bool is_alert = problem.kind == journal::Kind::alert;
  const auto title =
      is_alert ? problem.alert.substr(health::is_built_in(problem.alert) ? kPrefixOfAlerts.size() : 0)
               : title_of(problem);
  if (is_split(problem.kind, problem.what) && problem.subject.empty()) {
    for (const auto& [member, cell] : cells) {
      if (cell->leader) worsen(cell->state, problem.severity, title);
    }
  } else if (auto* cell = find_cell(cells, is_alert ? problem.labels.get("member") : problem.subject)) {
    worsen(cell->state, problem.severity, title);
  }
}

/// The words for the host, and for its members that are at fault.
std::pair<std::string_view, std::string_view> words_for(causes::Kind kind) {
  using enum causes::Kind;
  if (kind == host_unreachable) return {"unreachable", kNoReply};
  if (kind == host_partitioned) return {"partitioned", "cut off"};
  if (kind == clock_skewed) return {"clock skewed", "clock skew"};
  if (kind == disk_fault) return {"disk fault", "disk"};
  return {kind == link_fault || kind == bad_path ? "bad network path" : "", ""};
}

void add_cause(const causes::Cause& cause, Severity severity, std::string_view name, HostMap& hosts) {
  const auto [of_host, of_members] = words_for(cause.kind);
  // In a large mesh, only other daemons may probe the host.
  if (!name.empty() && !of_host.empty()) hosts.try_emplace(name);
  const auto host = hosts.find(name);
  if (host == hosts.end()) return;
  worsen(host->second.state, severity, of_host);
  for (auto& [target, cell] : host->second.cells) {
    const auto* affected = cause.find(target);
    if (affected == nullptr) continue;
    if (!affected->members.empty()) worsen(cell.state, severity, of_members);
    // A timeout says nothing about the host, but the cause has other evidence.
    if (cause.kind == causes::Kind::process_unresponsive && cell.state.word == kNoReply)
      cell.host_responded = true;
  }
}

/// An isolated daemon cannot know whether a host that it does not reach is down.
void conclude(HostState& host, bool isolated) {
  const HealthState unknown{.health = Health::unknown, .word = "unknown"};
  const bool all_down = !host.cells.empty() && std::ranges::all_of(host.cells, [](const auto& entry) {
    return entry.second.down == entry.second.members;
  });
  const bool unreachable = all_down && std::ranges::none_of(host.cells, [](const auto& entry) {
                             return entry.second.host_responded;
                           });
  if (all_down && !unreachable) worsen(host.state, Severity::warning, "responds, but probes fail");
  if (unreachable)
    host.state = isolated ? unknown : HealthState{.health = Health::failed, .word = "unreachable"};
  host.worst = host.state.health;
  for (auto& [target, cell] : host.cells) {
    if (unreachable && isolated) cell.state = unknown;
    host.worst = std::max(host.worst, cell.state.health);
  }
}

}  // namespace

std::vector<HostState> host_states(const View& view) {
  HostMap hosts;
  std::map<TargetId, CellsByMember> targets;
  for (const auto& round : view.snapshot->rounds)
    targets[round->target] = add_members(*round, *view.machines, hosts);
  for (const auto& problem : view.problems) {
    const auto target = targets.find(problem->target);
    if (target != targets.end() && problem->severity != Severity::info) add_problem(*problem, target->second);
  }
  for (const auto& cause : view.causes) {
    const auto* incident = journal::incident_of(*view.incidents, cause);
    const auto severity = incident == nullptr ? Severity::warning : state_of(*incident, view).severity;
    for (const auto* host : {&cause.host, &cause.peer})
      add_cause(cause, severity, view.machines->name_of(*host), hosts);
    for (const auto& host : cause.hosts) add_cause(cause, severity, view.machines->name_of(host), hosts);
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
  std::ranges::stable_sort(out, {}, [](const HostState& host) { return numeric_order(host.name); });
  return out;
}

}  // namespace qw::status
