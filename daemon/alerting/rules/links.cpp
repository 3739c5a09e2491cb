#include "daemon/alerting/rules/links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::rules {
namespace {

bool leads_to_daemon(const NamedTemplate& annotation) {
  return annotation.text.text().starts_with(kAnyDaemon);
}

/// The query with which a runbook page finds the alert, as a template that Prometheus can also expand.
/// The question mark is outside the template, so that the link also works where a rule is shown unexpanded.
std::string runbook_query_template(const NamedTemplate& annotation) {
  const auto& text = annotation.text.text();
  const bool is_runbook = text.substr(kAnyDaemon.size()).starts_with("runbooks/");
  if (annotation.name != "runbook_url" || !is_runbook || text.find_first_of("?#") != std::string::npos)
    return {};
  std::string out = "?{{ with $labels.target }}system={{ urlquery $labels.system }}&target={{ urlquery . }}";
  for (const std::string_view label : {"member", "scope", "consumer_group", "topic"})
    out += fmt::format("{{{{ with $labels.{0} }}}}&{0}={{{{ urlquery . }}}}{{{{ end }}}}", label);
  return out + "{{ else }}{{ with $labels.host }}host={{ urlquery . }}{{ end }}{{ end }}";
}

}  // namespace

std::string alert_path(std::string_view alert) {
  return std::string(kAlertPages) + percent_encode(alert);
}

std::string replay_path(std::string_view alert) {
  return std::string(kReplayPages) + percent_encode(alert);
}

std::string incident_of_alert(std::string_view alert, std::string_view system, std::string_view target,
                              std::string_view host, WallTime fired) {
  // The journal stores sanitized and shortened names, and must arrive at the same hash.
  constexpr std::size_t kHashedBytes = 60;
  std::string subject = "alert";
  for (const auto part : {alert, system, target.empty() ? host : target})
    subject += " " + sanitize(part, kHashedBytes);
  // Each daemon has a host target of the same name.
  if (system == kHostSystem && !host.empty()) subject += " " + sanitize(host, kHashedBytes);
  return causes::make_incident_id(fired, subject);
}

std::string incident_of_alert(const Labels& labels, WallTime fired) {
  return incident_of_alert(labels.get("alertname"), labels.get("system"), labels.get("target"),
                           labels.get("host"), fired);
}

Labels with_incident_url(Labels annotations, const Labels& labels, WallTime fired, std::string_view url) {
  if (url.empty() || !annotations.get("incident_url").empty()) return annotations;
  annotations.set("incident_url",
                  fmt::format("{}{}{}", url, kIncidentPages, incident_of_alert(labels, fired)));
  return annotations;
}

void link_to_daemon(std::vector<RuleGroup>& groups, std::string_view url) {
  for (auto& group : groups) {
    for (auto& rule : group.rules) {
      if (std::ranges::none_of(rule->annotations, leads_to_daemon)) continue;
      auto linked = std::make_shared<Rule>(*rule);
      for (auto& annotation : linked->annotations) {
        if (!leads_to_daemon(annotation)) continue;
        auto text = std::string(url) + annotation.text.text().substr(kAnyDaemon.size() - 1);
        const auto query = runbook_query_template(annotation);
        text += query;
        if (annotation.text.is_plain() && query.empty()) {
          annotation.text = Template::plain(text);
        } else if (auto read = Template::parse(text)) {
          annotation.text = std::move(*read);
        }
      }
      rule = std::move(linked);
    }
  }
}

}  // namespace qw::rules
