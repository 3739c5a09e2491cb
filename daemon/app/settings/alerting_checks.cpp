#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/alerting/notify/test_alert.hpp"
#include "daemon/app/settings/checks.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::settings {
namespace {

/// Users may have severities of their own, so only a near miss is reported.
void check_severity(const Setting& severity) {
  constexpr std::string_view kRouted[] = {"critical", "warning"};
  const auto meant = nearest(lower_case(severity.text()), kRouted);
  if (!meant || *meant == severity.text()) return;
  severity.warn(fmt::format("the shipped routes do not treat {} as '{}'; correct the spelling",
                            config::quote(severity.text()), *meant));
}

void check_overrides(const Setting& overrides, const config::RulesOptions& options) {
  for (const auto& [name, change] : options.overrides) {
    const auto written = overrides[name];
    if (change.enabled) {
      check_severity(written["labels"]["severity"]);
      continue;
    }
    for (const auto* key : {"for", "labels"})
      written[key].warn("has no effect, because the alert is disabled; remove it, or enable the alert");
  }
}

/// Whether a step's regular expression can match any alert, as far as its first label, `alertname`, shows.
bool may_match_alert(const config::RelabelOptions& step, const AlertNames& alerts) {
  std::string_view for_name = step.regex;
  if (step.source_labels.size() > 1) {
    for_name = for_name.substr(0, for_name.find(step.separator));
    if (!is_label_name(for_name) || step.regex.contains('|')) return true;
  }
  const auto pattern = Pattern::compile(for_name);
  const auto matches = [&pattern](std::string_view name) { return pattern->matches(name); };
  return !pattern || matches(notify::kWatchdog) || matches(notify::kTestAlert) ||
         std::ranges::any_of(alerts, matches);
}

void check_relabel(const Setting& steps, const config::AlertingOptions& options, const AlertNames& alerts) {
  bool has_other_names = false;
  for (std::size_t i = 0; const auto& written : steps.items()) {
    const auto& step = options.relabel.at(i++);
    check_glob(written["regex"]);
    has_other_names = has_other_names || step.target_label == "alertname" || step.action == "labelmap";
    if (step.action != "keep" && step.action != "drop") continue;
    const auto warn = [&](bool always_matches, std::string_view reason) {
      const bool drops_all = always_matches == (step.action == "drop");
      written.warn(fmt::format("{}, because {}", drops_all ? "drops every alert" : "has no effect", reason));
    };
    if (step.source_labels.empty()) {
      const auto pattern = Pattern::compile(step.regex);
      warn(pattern && pattern->matches(""), "it reads no label; set source_labels");
    } else if (!written["regex"]) {
      warn(/*always_matches=*/true, "the default regex matches every value; set regex");
    } else if (step.source_labels.front() == "alertname" && !has_other_names && !alerts.empty() &&
               !may_match_alert(step, alerts)) {
      warn(/*always_matches=*/false,
           "its regex matches the name of no enabled alert; write the whole name, with its prefix");
    }
  }
}

void check_login(const Setting& endpoint) {
  if (endpoint["username"].text().empty())
    endpoint["password_file"].warn("is not sent without a username; set username");
}

}  // namespace

void check_alerting(const Setting& root, const config::Config& config, const AlertNames& alerts) {
  check_overrides(root["rules"]["overrides"], config.rules);
  const auto alerting = root["alerting"];
  check_relabel(alerting["relabel"], config.alerting, alerts);
  if (!alerting["mode"]) {
    alerting["prometheus"].warn(
        "is watched only in mode shadow, so the daemon sends every alert itself; set alerting.mode to "
        "shadow, or "
        "to primary to confirm");
  }
  for (const auto& alertmanager : root["alertmanagers"].items()) check_login(alertmanager);
  check_login(alerting["prometheus"]);
  check_login(root["placement"]);
}

}  // namespace qw::settings
