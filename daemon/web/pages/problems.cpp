#include "daemon/web/pages/problems.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/report.hpp"

namespace qw::status {
namespace {

using journal::Condition;
using journal::Kind;
using journal::Severity;

/// The cause that explains a warning. A page is never hidden below a cause.
const causes::Cause* cause_of_symptom(const causes::Causes& all, const AlertView& alert) {
  if (alert.cause.empty() || alert.severity == Severity::critical) return nullptr;
  const auto member = alert.labels.get("member");
  const bool is_about_clock = health::topic_of_alert(alert.name) == health::Topic::clock;
  for (const auto& cause : all) {
    const auto* const affected = cause.find(alert.target);
    if (affected == nullptr || is_about_clock != (cause.kind == causes::Kind::clock_skewed)) continue;
    for (const auto* members : {&affected->members, &affected->dependents, &affected->delayed}) {
      if (member.empty() || std::ranges::count(*members, member) > 0) return &cause;
    }
  }
  return nullptr;
}

const causes::Cause* cause_reported_by(const causes::Causes& all, const AlertView& alert) {
  const std::pair ends(alert.labels.get("host"), alert.labels.get("peer"));
  for (const auto& cause : all) {
    // Two causes share QuorumwatchProbingBlocked.
    const bool is_same_kind = !cause.host.empty() || cause.kind == causes::Kind::bad_path ||
                              causes::name(cause.kind) == alert.labels.get("cause");
    const bool is_same_place = cause.ends() == ends || std::ranges::count(cause.hosts, ends.first) > 0;
    if (causes::alert_of(cause.kind) == alert.name && is_same_place && is_same_kind) return &cause;
  }
  return nullptr;
}

/// Within a severity, a split brain comes first, then unreachable members, and CPU load comes last. Otherwise
/// the newest is first, so that an old condition does not hide a new one. Simultaneous conditions are ordered
/// by kind.
auto most_important_first(const Condition* condition) {
  constexpr auto kSimultaneous = std::chrono::seconds(10);
  const auto& what = condition->what;
  const int rank = is_split(condition->kind, what) ? -1
                   : what == "member_silent"       ? 0
                   : what == "slow_peer"           ? 2
                                                   : 1;
  const auto since = condition->since.time_since_epoch();
  return std::tuple(-static_cast<int>(condition->severity), rank, -(since / kSimultaneous), condition->kind,
                    -since, numeric_order(condition->subject));
}

class Grouping {
 public:
  void add(const Condition& condition) {
    take(condition.target, "", condition.severity, condition.since).conditions.push_back(&condition);
  }
  /// A condition without a severity only explains the problems and alerts of its target.
  void add_detail(const Condition& condition) {
    if (const auto found = problems_.find({condition.target, ""}); found != problems_.end())
      found->second.conditions.push_back(&condition);
  }
  void add(const AlertView& alert) {
    const auto host = alert.target.name.empty() ? alert.labels.get("host") : "";
    take(alert.target, host, alert.severity, alert.since).alerts.push_back(&alert);
  }

  std::vector<Problem> sorted() && {
    std::vector<Problem> out;
    for (auto& [key, problem] : problems_) {
      std::ranges::sort(problem.conditions, {}, most_important_first);
      // The link and the lag of a replica are two conditions with the same text.
      std::set<std::pair<std::string_view, std::string_view>> seen;
      std::erase_if(problem.conditions, [&seen](const Condition* condition) {
        return !seen.emplace(condition->subject, condition->text).second;
      });
      out.push_back(std::move(problem));
    }
    std::ranges::sort(out, {}, [](const Problem& problem) {
      return std::tuple<int, Nanoseconds, const TargetId&>(
          -static_cast<int>(problem.severity), -problem.newest.time_since_epoch(), problem.target);
    });
    return out;
  }

 private:
  Problem& take(const TargetId& target, std::string_view host, Severity severity, WallTime since) {
    auto& problem = problems_[{target, host}];
    problem.target = target;
    problem.host = host;
    problem.severity = std::max(problem.severity, severity);
    problem.newest = std::max(problem.newest, since);
    return problem;
  }

  std::map<std::pair<TargetId, std::string_view>, Problem> problems_;
};

using IncidentList = std::vector<const journal::IncidentRecord*>;

/// The empty target has the incidents with an alert about a host or about the daemon.
std::map<TargetId, IncidentList> incidents_by_target(const View& view) {
  std::map<TargetId, IncidentList> out;
  for (const auto& incident : *view.incidents) {
    for (const auto& target : incident.targets) out[target].push_back(&incident);
    if (std::ranges::count(incident.ongoing, TargetId(), &journal::Event::target) > 0)
      out[{}].push_back(&incident);
  }
  return out;
}

/// The incident with the worst problem that the target has now.
const journal::IncidentRecord* incident_of(const IncidentList& of_target, const Problem& problem) {
  const auto is_worst = [&problem](const journal::Event& event) {
    return event.target == problem.target && event.severity >= problem.severity &&
           (problem.host.empty() || label_of_alert(event, "host") == problem.host);
  };
  for (const auto* incident : of_target) {
    if (std::ranges::any_of(incident->ongoing, is_worst)) return incident;
  }
  return of_target.empty() || problem.target.name.empty() ? nullptr : of_target.front();
}

/// The cause of the condition's incident. Of several causes, the one that affects its member is preferred.
const causes::Cause* cause_of_symptom(const std::vector<Fault>& faults, const Condition& condition) {
  if (faults.empty() || is_damage(condition)) return nullptr;
  const auto hash = symptom_hash(beginning_of(condition));
  const auto member = condition.subject.substr(0, condition.subject.find(' '));
  const causes::Cause* found = nullptr;
  for (const auto& fault : faults) {
    if (fault.incident == nullptr || !fault.incident->open_symptoms.contains(hash)) continue;
    const auto* affected = fault.cause->find(condition.target);
    if (affected != nullptr && (found == nullptr || std::ranges::count(affected->members, member) > 0))
      found = fault.cause;
  }
  return found;
}

Problems group(const View& view, const causes::Causes& all) {
  Problems out;
  for (const auto& cause : all) {
    const auto* incident = journal::incident_of(*view.incidents, cause);
    out.faults.push_back({.cause = &cause, .incident = incident});
    if (incident != nullptr) out.faults.back().severity = incident->current_severity();
  }

  // The key is null for what no cause explains.
  std::map<const causes::Cause*, Grouping> groups;
  std::map<const causes::Cause*, std::vector<const AlertView*>> own_alerts;
  for (const auto& condition : view.conditions) {
    if (condition.severity == Severity::info || condition.kind == Kind::cause || is_own_load(condition))
      continue;
    groups[cause_of_symptom(out.faults, condition)].add(condition);
  }
  for (const auto& alert : view.alerts.shown) {
    if (!alert.firing || alert.severity == Severity::info) continue;
    if (const auto* cause = cause_reported_by(all, alert)) {
      own_alerts[cause].push_back(&alert);
    } else {
      groups[cause_of_symptom(all, alert)].add(alert);
    }
  }

  for (const auto& condition : view.conditions) {
    // The page lists the hints about a target apart.
    if (condition.severity == Severity::info && condition.kind != Kind::target &&
        condition.kind != Kind::cause && !is_own_load(condition))
      groups[nullptr].add_detail(condition);
  }

  out.unexplained = std::move(groups[nullptr]).sorted();
  auto incidents = incidents_by_target(view);
  for (auto& problem : out.unexplained) problem.incident = incident_of(incidents[problem.target], problem);
  for (auto& fault : out.faults) {
    fault.alerts = std::move(own_alerts[fault.cause]);
    fault.symptoms = std::move(groups[fault.cause]).sorted();
  }
  std::ranges::sort(out.faults, {}, [](const Fault& fault) {
    return std::pair(-static_cast<int>(fault.severity), fault.cause);
  });
  return out;
}

}  // namespace

bool is_own_load(const Condition& condition) {
  return condition.what == "slow_self";
}

bool is_damage(const Condition& condition) {
  return impact_of(beginning_of(condition)) >= health::Impact::outage;
}

Severity overall_severity(const View& view, std::string_view wanted) {
  for (const auto& problem : problems_by_target(view)) {
    if (journal::is_about(problem.target, wanted)) return problem.severity;
  }
  const auto is_affected = [wanted](const auto& incident) { return incident.affects(wanted); };
  return std::ranges::any_of(*view.incidents, is_affected) ? Severity::warning : Severity::info;
}

Problems find_problems(const View& view) {
  return group(view, view.causes);
}

std::vector<Problem> problems_by_target(const View& view) {
  return group(view, {}).unexplained;
}

}  // namespace qw::status
