#include <fmt/format.h>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

/// The page of alerts has the rest.
constexpr RowList::Limits kRows{.rows = 30, .bytes = 6'000};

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

void write_alert(Html& html, const AlertView& alert, WallTime now) {
  const auto line = html.in("tr");
  {
    const auto cell = html.in("th", {{"scope", "row"}});
    write_severity(html, alert.severity);
    html.text(" ");
    html.leaf("a", {{"class", "name"}, {"href", rules::alert_path(alert.name)}}, alert.name);
    if (!alert.target.name.empty()) {
      const auto target = html.in("div");
      write_target(html, alert.target);
    }
  }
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
  if (alerts.shown.empty() && alerts.any_rules)
    return write_healthy_section(html, "alerts", "Alerts", "No alerts are pending or firing.");
  const auto line =
      alerts.shown.empty()
          ? "No alerting rules are loaded."
          : fmt::format("{} firing, {} pending{}.", alerts.firing, alerts.pending,
                        alerts.unknown == 0 ? "" : fmt::format(", {} of them unknown", alerts.unknown));
  const bool folds = may_fold && !alerts.shown.empty();
  const auto section = begin_folded(html, "alerts", "Alerts", folds ? line : "",
                                    alerts.firing > 0 ? LineStyle::problem : LineStyle::neutral);
  if (!folds) html.leaf("p", {{"class", "soft"}}, line);
  if (alerts.shown.empty()) return;
  const TableLayout layout{.columns = {"alert", "state", "details", "runbook"},
                           .limits = limits,
                           .more = " alerts",
                           .total = alerts.firing + alerts.pending};
  write_table(html, layout, alerts.shown,
              [&](Html& row, const auto& alert) { write_alert(row, alert, view.wall); });
}

}  // namespace

void write_alert_list(const View& view, Html& html) {
  write_alerts(view, /*may_fold=*/true, kRows, html);
}

void write_all_alerts(const View& view, Html& html) {
  write_alerts(view, /*may_fold=*/false, {.rows = 200, .bytes = 300'000}, html);
}

}  // namespace qw::status
