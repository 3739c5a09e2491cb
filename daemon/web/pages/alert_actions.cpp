#include "daemon/web/pages/alert_actions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <vector>

#include "daemon/core/base/percent.hpp"
#include "daemon/web/pages/problem_lines.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

/// Alertmanager knows only these three escapes.
std::string equality_matcher(std::string_view name, std::string_view value) {
  auto out = fmt::format("{}=\"", name);
  for (const char letter : value) {
    if (letter == '\\' || letter == '"' || letter == '\n') out += '\\';
    out += letter == '\n' ? 'n' : letter;
  }
  return out + '"';
}

/// The same silence as in deploy/quorumwatch.tmpl: it covers all daemons' copies of the alert, but no worse
/// harm.
std::string silence_url(std::string_view alertmanager, const AlertView& alert) {
  constexpr std::array<std::string_view, 6> kOmitted{"daemon",     "node",   "pod",
                                                     "prometheus", "sender", "worsened"};
  std::vector matchers{equality_matcher("alertname", alert.name),
                       equality_matcher("severity", journal::name(alert.severity)),
                       equality_matcher("worsened", alert.worsened)};
  if (!alert.target.name.empty()) {
    matchers.push_back(equality_matcher("system", alert.target.system));
    matchers.push_back(equality_matcher("target", alert.target.name));
  }
  for (const auto& [name, value] : alert.labels) {
    if (!std::ranges::contains(kOmitted, name)) matchers.push_back(equality_matcher(name, value));
  }
  const auto filter = fmt::to_string(fmt::join(matchers, ","));
  if (alertmanager.ends_with('/')) alertmanager.remove_suffix(1);
  return fmt::format("{}/#/silences/new?filter={}", alertmanager, percent_encode("{" + filter + "}"));
}

}  // namespace

void write_incident_actions(Html& html, const journal::IncidentRecord& incident, const AlertView* alert,
                            const View& view) {
  if (alert != nullptr) {
    write_alert_line(html, *alert, view.wall);
    if (!view.delivery_note.empty()) html.leaf("p", {{"class", "notice"}}, view.delivery_note);
  }
  const auto list = html.in("ul", {{"class", "links actions"}});
  const auto add = [&html](std::string_view url, std::string_view text) {
    if (!is_web_link(url)) return;
    const auto item = html.in("li");
    html.leaf("a", {{"href", url}, {"rel", "noreferrer"}}, text);
  };
  if (alert != nullptr) add(alert->runbook_url, "Open the runbook");
  if (alert != nullptr && !view.alertmanager_url.empty() && alert->suppression == rules::Suppression::none)
    add(silence_url(view.alertmanager_url, *alert), "Silence this alert");
  add(path_of(incident) + "?report=1", "Open the report");
}

}  // namespace qw::status
