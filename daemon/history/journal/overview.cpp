#include "daemon/history/journal/overview.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <ranges>
#include <set>
#include <string_view>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/stable_sort.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/open_events.hpp"

namespace qw::journal {
namespace {

using Problems = std::vector<const Incident*>;

/// A condition that is found this soon after the daemon starts is probably older than the daemon.
constexpr Nanoseconds kFirstRounds = std::chrono::seconds(10);

WallTime until_of(const Incident& problem) {
  return problem.ended != nullptr ? problem.ended->at : WallTime::max();
}

bool endangers_data(const Event& event) {
  constexpr auto kDamage =
      std::to_array<std::string_view>({"messages_lost", "canary_lost", "slot_lost", "errant",
                                       "epoch_regression", "events_missing", "events_out_of_order"});
  if (event.kind == Kind::split_brain) return event.severity == Severity::critical;
  return std::ranges::find(kDamage, event.what) != kDamage.end();
}

/// These targets measure the machines and the network.
bool is_cluster(const TargetId& target) {
  return !target.name.empty() && target.system != "nodes" && target.system != "clocks" &&
         target.system != "host";
}

/// Warnings and worse, without standing warnings unless there is nothing else.
Problems find_recent(const std::vector<Incident>& problems, const std::vector<Event>& events, WallTime from) {
  std::vector<WallTime> starts;
  for (const auto& event : events) {
    if (event.kind == Kind::daemon && event.what == "started") starts.push_back(event.at);
  }
  Problems recent;
  Problems standing;
  for (const auto& problem : problems) {
    if (problem.worst->severity == Severity::info && problem.began->kind != Kind::cause) continue;
    const auto started = std::ranges::lower_bound(starts, problem.began->at - kFirstRounds);
    const bool old = problem.began->at < from || (started != starts.end() && *started <= problem.began->at);
    const bool minor = problem.worst->severity != Severity::critical && problem.began->kind != Kind::cause;
    (old && minor ? standing : recent).push_back(&problem);
  }
  return recent.empty() ? standing : recent;
}

/// The latest run of the most severe problems that are no more than kBefore apart.
Problems find_core(const Problems& recent, bool& others) {
  const auto severity = [](const Incident* problem) { return problem->worst->severity; };
  const auto worst = severity(*std::ranges::max_element(recent, {}, severity));
  Problems core;
  auto until = WallTime::min();
  for (const auto* problem : recent) {
    if (severity(problem) != worst) continue;
    if (!core.empty() && problem->began->at - kBefore > until) {
      core.clear();
      others = true;
    }
    core.push_back(problem);
    until = std::max(until, until_of(*problem));
  }
  return core;
}

/// Some alerts keep firing long after their problem by design, so they count only if there is nothing else.
WallTime find_end(const Problems& core) {
  const auto is_alert = [](const Incident* problem) { return problem->began->kind == Kind::alert; };
  const bool only_alerts = std::ranges::all_of(core, is_alert);
  auto end = WallTime::min();
  for (const auto* problem : core) {
    if (only_alerts || !is_alert(problem)) end = std::max(end, until_of(*problem));
  }
  return end;
}

std::vector<const Event*> find_damage(const std::vector<Incident>& problems) {
  std::vector<const Event*> out;
  std::set<About> seen;
  for (const auto& problem : problems | std::views::reverse) {
    if (endangers_data(*problem.worst) && seen.insert(about(*problem.worst)).second)
      out.push_back(problem.worst);
  }
  sort_stably(out, [](const Event* event) {
    return std::pair(-static_cast<int>(event->severity), event->what != "unfenced");
  });
  return out;
}

}  // namespace

WallTime start_of(const Event& cause) {
  return std::min(cause.at, parse_timestamp(evidence_named(cause, "since")).value_or(cause.at));
}

std::vector<TargetId> targets_of_cause(const Event& cause) {
  std::vector<TargetId> out;
  for (const auto& [fact, value] : cause.evidence) {
    if (fact != "targets") continue;
    for (const auto part : split(value, ',')) {
      const auto target = trim(part);
      if (const auto slash = target.find('/'); slash != std::string_view::npos)
        out.push_back(
            {.system = std::string(target.substr(0, slash)), .name = std::string(target.substr(slash + 1))});
    }
  }
  return out;
}

std::optional<Overview> find_overview(const std::vector<Incident>& problems, const std::vector<Event>& events,
                                      WallTime from) {
  const auto recent = find_recent(problems, events, from);
  if (recent.empty()) return std::nullopt;
  Overview out;
  const auto core = find_core(recent, out.others);
  const auto core_start = core.front()->began->at;
  const auto core_end = until_of(
      **std::ranges::max_element(core, {}, [](const Incident* problem) { return until_of(*problem); }));
  const auto overlaps = [&](const Incident& problem) {
    return problem.began->at <= core_end && until_of(problem) >= core_start - kBefore;
  };
  out.start = core_start;
  auto end = find_end(core);

  std::set<TargetId> with_problems;
  for (const auto* problem : recent) {
    if (!overlaps(*problem) || problem->began->at < core_start - kBefore ||
        problem->began->kind == Kind::cause)
      continue;
    out.start = std::min(out.start, problem->began->at);
    with_problems.insert(problem->began->target);
    out.incomplete =
        out.incomplete || problem->began->what == "silent" || problem->began->what == "member_silent";
  }
  std::set<TargetId> explained;
  std::set<About> named;
  for (const auto* problem : recent) {
    if (problem->began->kind != Kind::cause || !overlaps(*problem)) continue;
    const auto targets = targets_of_cause(*problem->worst);
    // Being at the same time does not make it the cause.
    const bool related =
        std::ranges::count(core, problem) > 0 || std::ranges::any_of(targets, [&](const TargetId& target) {
          return is_cluster(target) && with_problems.contains(target);
        });
    if (!related) continue;
    if (named.insert(about(*problem->worst)).second) out.causes.push_back(problem->worst);
    explained.insert(targets.begin(), targets.end());
    if (start_of(*problem->began) < core_start - kBefore) continue;
    out.start = std::min(out.start, start_of(*problem->began));
    end = std::max(end, until_of(*problem));
  }
  with_problems.insert(explained.begin(), explained.end());
  std::ranges::copy_if(with_problems, std::back_inserter(out.affected), is_cluster);
  std::ranges::set_difference(out.affected, explained, std::back_inserter(out.unexplained));
  if (end != WallTime::max()) out.end = end;
  out.at_risk = find_damage(problems);
  return out;
}

}  // namespace qw::journal
