#include "daemon/history/journal/incident_record.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/history/journal/timeline_entry.hpp"

namespace qw::journal {
namespace {

bool is_among(const std::vector<Event>& events, const Event& event) {
  return std::ranges::count(events, about(event), about) > 0;
}

}  // namespace

std::uint64_t symptom_hash(const Event& event) {
  return stable_hash(
      fmt::format("{} {} {} {}", event.target.system, event.target.name, event.what, event.subject));
}

Severity IncidentRecord::current_severity() const {
  auto out = Severity::warning;
  for (const auto& [hash, level] : open_symptoms) out = std::max(out, level);
  return out;
}

std::string IncidentRecord::headline() const {
  const auto& event = alert && alert->severity >= worst.severity ? *alert : worst;
  std::string subject(event.kind == Kind::cause ? event.subject : label_of_alert(event, "host"));
  if (!event.target.name.empty()) subject = event.target.system + " " + event.target.name;
  auto title = title_of(event);
  if (health::is_built_in(event.subject) && !is_among(ongoing, event)) title = in_past_tense(title);
  return fmt::format("{}: {}", subject.empty() ? "quorumwatch" : subject, title);
}

std::string IncidentRecord::summary() const {
  if (worst.kind == Kind::cause) return cause();
  const bool has_ended = !is_among(ongoing, worst);
  auto text = describe(worst, has_ended);
  if (!has_ended || worst.kind != Kind::alert) return text;
  // The later sentences of a description give advice. A user's own words are only quoted.
  return health::is_built_in(worst.subject) ? in_past_tense(text.substr(0, text.find(". ")))
                                            : "The alert stated: " + text;
}

std::string IncidentRecord::cause() const {
  if (causes.empty()) return ended ? in_past_tense(cause_in_alert) : cause_in_alert;
  return describe(causes.front().diagnosis, causes.front().ended.has_value());
}

std::string_view IncidentRecord::first_step(std::span<const Condition> current) const {
  for (const auto& event : ongoing) {
    // The journal keeps only the steps of alerts up to date.
    const auto step = evidence_named(event, "first_step");
    if (event.kind == Kind::alert && !step.empty()) return step;
  }
  if (ongoing.empty()) return {};
  const auto& problem = ongoing.front();
  for (const auto& condition : current) {
    if (condition.target != problem.target || condition.what != problem.what ||
        condition.subject != problem.subject)
      continue;
    for (const auto& [fact, value] : condition.evidence) {
      if (fact == "first_step") return value;
    }
  }
  return {};
}

std::string_view IncidentRecord::notification() const {
  if (has_paged()) return "raised a critical alert";
  if (worst.severity == Severity::critical)
    return ended ? "ended without a critical alert" : "has not paged yet";
  if (alert) return "raised a warning";
  return ended ? "ended without an alert" : "has not alerted yet";
}

Nanoseconds IncidentRecord::duration(WallTime now) const {
  return std::max(ended.value_or(now), since) - since;
}

bool IncidentRecord::affects(std::string_view wanted) const {
  return wanted.empty() ||
         std::ranges::any_of(targets, [wanted](const TargetId& target) { return is_about(target, wanted); });
}

std::string_view IncidentRecord::members_of(const TargetId& target) const {
  for (const auto& attached : causes) {
    if (const auto members = members_of_cause(attached.diagnosis, target); !members.empty()) return members;
  }
  return {};
}

const IncidentRecord* incident_of(const std::vector<IncidentRecord>& open, const causes::Cause& cause) {
  for (const auto& incident : open) {
    for (const auto& attached : incident.causes) {
      if (!attached.ended && fault_of(attached.diagnosis) == cause.incident) return &incident;
    }
  }
  return nullptr;
}

health::Impact impact_of(const Event& event) {
  using enum health::Impact;
  if (event.kind == Kind::alert) return health::impact_of(evidence_named(event, "alertname"), event.severity);
  for (const auto impact : {degraded, blind, outage, data}) {
    if (evidence_named(event, "impact") == name(impact)) return impact;
  }
  // Releases up to 0.3.0 stored no impact.
  return event.kind == Kind::split_brain && event.severity == Severity::critical ? data : degraded;
}

std::string_view label_of_alert(const Event& event, std::string_view label) {
  if (!event.labels.empty()) return event.labels.get(label);
  // Releases up to 0.4.0 stored the labels only as a part of the subject.
  const auto prefix = fmt::format(" {}=", label);
  const auto at = event.subject.find(prefix);
  if (at == std::string::npos) return {};
  const auto rest = std::string_view(event.subject).substr(at + prefix.size());
  return rest.substr(0, rest.find(' '));
}

}  // namespace qw::journal
