#include "daemon/app/runbook_now.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/status/html.hpp"
#include "daemon/status/lines.hpp"
#include "daemon/status/words.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/probe.hpp"

namespace qw {
namespace {

constexpr std::size_t kMostShown = 10;
constexpr std::size_t kMostBytes = 20'000;  ///< of the lines of one alert

const config::WrittenTarget* find_target(std::span<const config::WrittenTarget> targets, const TargetId& id) {
  const auto kinds = probes::probe_kinds();
  const auto kind = std::ranges::find(kinds, id.system, &probes::ProbeKind::system);
  const std::string_view system = id.system;
  const auto alias = kind == kinds.end() || (*kind)->alias.empty() ? system : (*kind)->alias;
  const auto found = std::ranges::find_if(targets, [&](const auto& target) {
    return (target.system == id.system || target.system == alias) && target.name == id.name;
  });
  return found == targets.end() ? nullptr : &*found;
}

void write_alert(status::Html& html, const status::AlertView& alert, WallTime now) {
  const auto line = html.in("p");
  if (!alert.target.name.empty()) {
    // A relative link also works behind a proxy that adds a path prefix.
    const auto link = html.in("a", {{"href", ".." + status::path_of(alert.target)}});
    html.text(alert.target.system + " ");
    html.leaf("strong", alert.target.name);
  }
  for (const auto& [name, value] : alert.labels) html.text(fmt::format(" {} {}", name, value));
  html.text(alert.firing ? ", firing, active since " : ", pending since ");
  status::write_time(html, alert.since, now);
  html.text(alert.description.empty() ? "" : ": " + alert.description);
}

}  // namespace

std::string runbook_variables(std::string_view page, const status::AlertView& alert,
                              const config::WrittenTarget* target, const std::string& url) {
  probes::RunbookVariables variables(page, alert.labels, target ? &target->keys : nullptr);
  variables.add("QUORUMWATCH_URL", url);
  if (!alert.target.name.empty()) variables.add("TARGET", alert.target.system + "/" + alert.target.name);
  variables.add("PEER", variables.member_host());
  variables.add("CLOCK_HOST", variables.member_host());
  if (!target) return variables.take();
  // Only the hosts are used, so any default port will do.
  variables.add("CLOCK_HOSTS", probes::RunbookVariables::join_hosts(variables.addresses("members", 1), " "));
  for (const auto* kind : probes::probe_kinds()) {
    if (kind->system == alert.target.system && kind->runbook_variables) kind->runbook_variables(variables);
  }
  return variables.take();
}

std::string runbook_now(std::string_view page, const status::AlertViews& alerts,
                        std::span<const config::WrittenTarget> targets, const std::string& url,
                        WallTime now) {
  status::Html html;
  html.leaf("h2", {{"id", "now"}}, "Now");
  if (alerts.shown.empty()) {
    html.leaf("p", alerts.any_rules ? "This alert is not firing on this daemon."
                                    : "This daemon has no rule for this alert.");
    return html.take();
  }
  html.leaf("p", "Paste the variables for your alert into a shell before you run the commands below.");
  auto out = html.take();
  const auto shown = std::min(kMostShown, alerts.shown.size());
  for (std::size_t i = 0; i < shown; ++i) {
    const auto& alert = alerts.shown[i];
    write_alert(html, alert, now);
    const auto lines = runbook_variables(page, alert, find_target(targets, alert.target), url);
    out += html.take() + "<pre>" + status::escaped_lines(lines, kMostBytes) + "</pre>\n";
  }
  if (const auto all = alerts.firing + alerts.pending; all > shown)
    out += fmt::format("<p>And {} more, on the <a href=\"../\">status page</a>.</p>\n", all - shown);
  return out;
}

}  // namespace qw
