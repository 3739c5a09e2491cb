#include "daemon/history/journal/incident_record.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/history/journal/timeline_entry.hpp"

namespace qw::journal {
namespace {

/// The symptoms and the diagnosis of one fault are up to a few probe rounds apart.
constexpr Nanoseconds kSameFault = std::chrono::seconds(15);

bool is_among(const std::vector<Event>& events, const Event& event) {
  return std::ranges::count(events, about(event), about) > 0;
}

}  // namespace

std::uint64_t symptom_hash(const Event& event) {
  return symptom_hash(event.target, event.what, event.subject);
}

Severity IncidentRecord::current_severity() const {
  auto out = Severity::warning;
  for (const auto& [hash, level] : open_symptoms) out = std::max(out, level);
  return out;
}

const Event& IncidentRecord::headline_event() const {
  const auto& of_all_time = alert && alert->severity >= worst.severity ? *alert : worst;
  if (!describes_present || ongoing.empty() || is_among(ongoing, of_all_time)) return of_all_time;
  const auto firing = std::ranges::find(ongoing, Kind::alert, &Event::kind);
  return firing != ongoing.end() && firing->severity >= ongoing.front().severity ? *firing : ongoing.front();
}

std::string IncidentRecord::headline() const {
  const auto& event = headline_event();
  std::string subject(event.kind == Kind::cause ? event.subject : label_of_alert(event, "host"));
  if (!event.target.name.empty()) subject = event.target.system + " " + event.target.name;
  auto title = title_of(event);
  const bool is_open = is_among(ongoing, event);
  if (health::is_built_in(event.subject) && (!is_open || headline_period.ended)) title = in_past_tense(title);
  if (is_open && headline_period.ended) title += kNoLongerObserved;
  return fmt::format("{}: {}", subject.empty() ? "quorumwatch" : subject, title);
}

std::string IncidentRecord::summary() const {
  if (worst.kind == Kind::cause) return cause();
  const bool has_ended = !is_among(ongoing, worst) || has_recovered(worst);
  auto text = describe(worst, has_ended);
  if (!has_ended || worst.kind != Kind::alert) return text;
  // The later sentences of a description give advice. A user's own words are only quoted.
  return health::is_built_in(worst.subject) ? in_past_tense(text.substr(0, text.find(". ")))
                                            : "The alert stated: " + text;
}

bool IncidentRecord::exceeds_headline() const {
  const auto& period = headline_period;
  return period.since - since > kSameFault ||
         (period.ended && (!ended || *ended - *period.ended > std::chrono::minutes(1)));
}

bool IncidentRecord::is_about_split() const {
  const auto& event = headline_event();
  const auto alertname = evidence_named(event, "alertname");
  return event.kind == Kind::split_brain || health::topic_of_alert(alertname) == health::Topic::split_brain ||
         alertname == health::code_of(ProblemCode::diverged_writes).alert;
}

std::vector<const AttachedCause*> IncidentRecord::headline_causes() const {
  const auto& period = headline_period;
  const auto& target = headline_event().target;
  std::vector<const AttachedCause*> out;
  for (const auto& attached : causes) {
    const auto end = attached.ended.value_or(WallTime::max());
    if (end < period.since - kSameFault ||
        attached.since - kSameFault > period.ended.value_or(WallTime::max()))
      continue;
    if (is_about_split() &&
        std::min(attached.since, start_of(attached.diagnosis)) > period.since + kSameFault)
      continue;
    // Damage can outlast its cause. A warning that does so has another one.
    if (!period.ended && attached.ended && headline_event().severity != Severity::critical &&
        end < period.since + kSameFault)
      continue;
    // A diagnosis that replaced another is not a second fault.
    if (out.empty() ||
        (end > out.front()->since && attached.since < out.front()->ended.value_or(WallTime::max()) &&
         attached.diagnosis.what != "member_isolated" &&
         !members_of_cause(attached.diagnosis, target).empty()))
      out.push_back(&attached);
  }
  return out;
}

std::string IncidentRecord::cause() const {
  if (causes.empty()) return ended ? in_past_tense(cause_in_alert) : cause_in_alert;
  std::string out;
  for (const auto* attached : headline_causes())
    out += (out.empty() ? "" : " ") + describe(attached->diagnosis, attached->ended.has_value());
  if (!out.empty()) return out;
  const auto& other = causes.front();
  if (is_about_split() && other.since > headline_period.since) return "";
  return fmt::format("Not identified. {} in this incident: {}",
                     other.since < headline_period.since ? "Earlier" : "Later",
                     describe(other.diagnosis, other.ended.has_value()));
}

std::string_view IncidentRecord::first_step() const {
  for (const auto& event : ongoing) {
    // The step of a built-in warning does not fit an outage whose page is still waiting.
    if (event.severity < ongoing.front().severity && health::is_built_in(event.subject)) continue;
    // The journal keeps only the steps of alerts up to date.
    const auto step = evidence_named(event, "first_step");
    if (event.kind == Kind::alert && !step.empty()) return step;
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

std::string IncidentRecord::members_of(const TargetId& target) const {
  if (is_split(worst.kind, worst.what) && worst.target == target) {
    std::vector<std::string> leaders;
    for (const auto& [fact, value] : worst.evidence) {
      if (fact == metric::kLeaderClaim) leaders.push_back(value);
    }
    if (leaders.size() > 1) return join_names(leaders);
  }
  for (const auto& attached : causes) {
    if (const auto members = members_of_cause(attached.diagnosis, target); !members.empty())
      return std::string(members);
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

std::set<std::string_view> conditions_of_alert(std::string_view alert) {
  std::set<std::string_view> out;
  for (const auto& code : health::codes()) {
    if (!alert.empty() && code.alert == alert) out.insert(code.what.empty() ? code.name : code.what);
  }
  return out;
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
