#include <fmt/format.h>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

/// The page of alerts has the rest.
constexpr RowList::Limits kRows{.rows = 30, .bytes = 6'000};
constexpr RowList::Limits kAllRows{.rows = 200, .bytes = 300'000};

void write_state(Html& html, const AlertView& alert, WallTime now) {
  const auto cell = html.in("td", {{"data-n", "state"}});
  html.leaf("span", {{"class", alert.firing ? "bad" : "part"}}, alert.firing ? "firing" : "pending");
  html.text(" since ");
  write_time(html, alert.since, now);
  if (alert.active_since) {
    const auto active = html.in("p", {{"class", "soft"}});
    html.text("active since ");
    write_time(html, *alert.active_since, now);
  }
  if (alert.suppression != rules::Suppression::none)
    html.leaf("p", {{"class", "soft"}}, rules::suppression_note(alert.suppression));
  if (!alert.unknown_since) return;
  const auto note = html.in("p", {{"class", "unknown"}});
  html.text("unknown since ");
  write_time(html, *alert.unknown_since, now);
  html.text(": the target or member is unreachable");
}

std::string evidence_of(const AlertView& alert) {
  // The description of a built-in alert has the value with its unit.
  std::string out =
      health::is_built_in(alert.name) && !alert.description.empty() ? "" : "value " + number(alert.value);
  for (const auto& [name, value] : alert.labels)
    out += fmt::format("{}{} {}", out.empty() ? "" : ", ", name, value);
  return out;
}

void write_name_cell(Html& html, std::string_view name, journal::Severity severity, const TargetId& target) {
  const auto cell = html.in("th", {{"scope", "row"}});
  write_severity(html, severity);
  html.text(" ");
  html.leaf("a", {{"class", "name"}, {"href", rules::alert_path(name)}}, name);
  if (target.name.empty()) return;
  const auto line = html.in("div");
  write_target(html, target);
}

void write_unsent(Html& html, const ListedProblem& problem, WallTime now) {
  const auto line = html.in("tr");
  write_name_cell(html, problem.alert, problem.alert_severity, problem.target);
  {
    const auto cell = html.in("td", {{"data-n", "state"}});
    html.text(sentence(problem.why_unsent));
    const auto since = html.in("p", {{"class", "soft"}});
    html.text("observed since ");
    write_time(html, problem.since, now);
  }
  html.leaf("td", {{"data-n", "details"}}, describe(problem));
}

void write_alert(Html& html, const AlertView& alert, WallTime now) {
  const auto line = html.in("tr");
  write_name_cell(html, alert.name, alert.severity, alert.target);
  write_state(html, alert, now);
  {
    const auto cell = html.in("td", {{"data-n", "details"}});
    html.text(alert.description.empty() ? alert.summary : alert.description);
    html.leaf("p", {{"class", "soft"}}, evidence_of(alert));
  }
  const auto cell = html.in("td", {{"data-n", "runbook"}});
  if (is_web_link(alert.runbook_url)) {
    const auto label = "runbook for " + alert.name;
    html.leaf("a", {{"href", alert.runbook_url}, {"rel", "noreferrer"}, {"aria-label", label}}, "runbook");
  } else {
    html.text(alert.runbook_url.empty() ? "none" : alert.runbook_url);
  }
}

void write_alerts(const View& view, bool may_fold, RowList::Limits limits, Html& html) {
  const auto& alerts = view.alerts;
  const auto unsent = unsent_problems(view);
  const bool is_empty = alerts.shown.empty() && unsent.empty();
  if (is_empty && alerts.any_rules)
    return write_healthy_section(html, "alerts", "Alerts", "No alerts are pending or firing.");
  const auto line =
      is_empty ? "No alerting rules are loaded."
               : fmt::format("{} firing, {} pending{}{}.", alerts.firing, alerts.pending,
                             alerts.unknown == 0 ? "" : fmt::format(", {} of them unknown", alerts.unknown),
                             unsent.empty() ? "" : fmt::format(", {} waiting or folded", unsent.size()));
  const bool folds = may_fold && !is_empty;
  const auto section = begin_folded(html, "alerts", "Alerts", folds ? line : "",
                                    alerts.firing > 0 ? LineStyle::problem : LineStyle::neutral);
  if (!folds) html.leaf("p", {{"class", "soft"}}, line);
  if (!alerts.shown.empty()) {
    const TableLayout layout{.columns = {"alert", "state", "details", "runbook"},
                             .limits = limits,
                             .more = " alerts",
                             .total = alerts.firing + alerts.pending};
    write_table(html, layout, alerts.shown,
                [&](Html& row, const auto& alert) { write_alert(row, alert, view.wall); });
  }
  if (unsent.empty()) return;
  // The reasons count seconds, and the overview is sent to every viewer whenever it changes.
  if (may_fold) {
    const auto more = html.in("p", {{"class", "more"}});
    return html.leaf("a", {{"href", "/alerts"}}, "Show the waiting and folded alerts");
  }
  html.leaf("h3", "Waiting or folded");
  write_unsent_alerts(html, unsent, view.wall);
}

}  // namespace

void write_unsent_alerts(Html& html, const Listed& problems, WallTime now) {
  const TableLayout layout{.columns = {"alert", "state", "details"}, .limits = kAllRows, .more = " alerts"};
  write_table(html, layout, problems,
              [now](Html& row, const auto* problem) { write_unsent(row, *problem, now); });
}

void write_alert_list(const View& view, Html& html) {
  write_alerts(view, /*may_fold=*/true, kRows, html);
}

void write_all_alerts(const View& view, Html& html) {
  write_alerts(view, /*may_fold=*/false, kAllRows, html);
}

}  // namespace qw::status
