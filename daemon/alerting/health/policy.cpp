#include "daemon/alerting/health/policy.hpp"

namespace qw::health {

std::string_view Policy::severity_label(const Code& code) const {
  const auto alert = alerts.find(&code);
  if (alert != alerts.end()) return alert->second.severity;
  return code.severity == Severity::critical ? "critical" : "warning";
}

Severity severity_of_label(std::string_view label) {
  if (label == "critical" || label == "page") return Severity::critical;
  return label == "info" ? Severity::info : Severity::warning;
}

Severity Policy::severity_of(const Code& code) const {
  if (!alerts.empty() && !alerts.contains(&code)) return std::min(code.severity, severity_of(code.alert));
  return severity_of_label(severity_label(code));
}

Severity Policy::severity_of(std::string_view alert) const {
  if (const auto loaded = severities.find(alert); loaded != severities.end()) return loaded->second;
  return alerts.empty() ? Severity::critical : Severity::warning;
}

std::optional<double> Policy::wait_of(const Code& code) const {
  const auto alert = alerts.find(&code);
  return alert == alerts.end() ? std::nullopt : alert->second.wait;
}

Progress Policy::progress_of(const Problem& problem) const {
  return hold_of(*problem.code) > 0 ? problem.progress : Progress::firing;
}

bool Policy::covers(const Problem& problem, const Code& other) const {
  return has_alert(*problem.code) &&
         is_delivered(problem.code->alert, severity_label(*problem.code), problem.labels, other);
}

bool Policy::covers(std::string_view alert, const Labels& labels, const Code& other) const {
  if (alerts.empty()) return is_delivered(alert, "warning", labels, other);
  const auto loaded = plain_alerts.find(alert);
  return loaded != plain_alerts.end() && loaded->second.is_prompt &&
         is_delivered(alert, loaded->second.severity, labels, other);
}

bool Policy::is_delivered(std::string_view alert, std::string_view severity, const Labels& of_alert,
                          const Code& other) const {
  // The order of a user's own severities is unknown.
  const auto others = severity_label(other);
  if (severity != others && (severity != "critical" || (others != "warning" && others != "info")))
    return false;
  if (!is_dropped) return true;

  auto labels = of_alert;
  labels.set("alertname", alert);
  labels.set("severity", severity);
  return !is_dropped(labels);
}

}  // namespace qw::health
