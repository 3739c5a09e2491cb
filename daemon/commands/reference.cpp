#include "daemon/commands/reference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>
#include <vector>

#include "config/reference.hpp"
#include "daemon/app/target_plan.hpp"
#include "daemon/base/text.hpp"
#include "daemon/commands/accounts.hpp"
#include "daemon/export/journal_metrics.hpp"
#include "daemon/export/member_metrics.hpp"
#include "daemon/export/notification_metrics.hpp"
#include "daemon/export/placement_metrics.hpp"
#include "daemon/export/reflector_metrics.hpp"
#include "daemon/export/rule_metrics.hpp"
#include "daemon/export/runbooks.hpp"
#include "daemon/export/self_metrics.hpp"
#include "daemon/export/start_metrics.hpp"
#include "daemon/model/consumers.hpp"
#include "probes/probe.hpp"
#include "probes/target.hpp"

namespace qw {
namespace {

std::string cell(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|') out += '\\';
    out += c;
  }
  return out;
}

/// The kinds' texts end with a full stop or without one.
std::string sentence(std::string_view text) {
  return fmt::format("{}{}", text, text.ends_with('.') ? "" : ".");
}

std::string code_words(std::string_view words) {
  std::string out;
  for (std::size_t at = 0; at < words.size();) {
    const auto end = std::min(words.find(' ', at), words.size());
    if (end > at) out += fmt::format("{}`{}`", out.empty() ? "" : ", ", words.substr(at, end - at));
    at = end + 1;
  }
  return out;
}

std::string table(std::string_view title, std::string_view words, std::vector<MetricFamily> families) {
  if (families.empty()) return "";
  std::ranges::sort(families, {}, &MetricFamily::name);
  std::string out =
      fmt::format("\n## {}\n\n{}\n\n| metric | type | labels | meaning |\n|---|---|---|---|\n", title, words);
  for (const auto& family : families) {
    auto labels = code_words(family.labels);
    if (name(family.type) == "histogram" && !labels.contains("`le`"))
      labels += labels.empty() ? "`le`" : ", `le`";
    out +=
        fmt::format("| `{}` | {} | {} | {} |\n", family.name, name(family.type), labels, cell(family.help));
  }
  return out;
}

std::vector<MetricFamily> values(std::span<const MetricFamily* const> families) {
  std::vector<MetricFamily> out;
  for (const auto* family : families) out.push_back(*family);
  return out;
}

std::string about(const probes::ProbeKind& kind) {
  return fmt::format("{}\n\n* Measures: {}\n* Queries: {}\n* Limits: {}\n", sentence(kind.summary),
                     sentence(kind.measures), sentence(kind.asks), sentence(kind.cannot_see));
}

/// The text of `page` between the line `heading` and the line `until`, or its end; empty without `heading`.
std::string_view text_after(std::string_view page, std::string_view heading, std::string_view until = {}) {
  const auto at = page.find(heading);
  if (at == std::string_view::npos) return {};
  const auto rest = page.substr(at + heading.size());
  return until.empty() ? rest : rest.substr(0, rest.find(until));
}

/// The account and the examples from a system's README.md. If they use a password, the instructions for
/// generating it come first.
std::string account_of(std::string_view system) {
  const auto text = text_after(system_page(system), "\n## Account\n", "\n## Limits\n");
  if (!text.contains(".password")) return std::string(text);
  return fmt::format("{}{}", text_after(accounts(), "\n## Passwords\n"), text);
}

/// A line for each shipped alert that reads a metric of its own. A runbook ends with its rule's expression.
std::string own_alerts(const probes::ProbeKind& kind) {
  std::string out;
  for (const auto& [alert, html] : exporting::runbook_sources()) {
    const auto rule = html.substr(std::min(html.rfind("language-promql"), html.size()));
    if (std::ranges::any_of(kind.metrics, [rule](const auto* family) { return rule.contains(family->name); }))
      out += fmt::format("* `{}`\n", alert);
  }
  return out.empty() ? out : "\nIn addition to the alerts common to all systems:\n\n" + out;
}

/// Of those labels that have a few fixed values.
std::string label_values() {
  std::string statuses;
  for (std::size_t i = 0; i < kConsumerStatuses; ++i)
    statuses += fmt::format("{}`{}`", i ? ", " : "", name(static_cast<ConsumerStatus>(i)));
  std::string reasons;
  for (const auto kind : {ErrorKind::refused, ErrorKind::timeout, ErrorKind::unreachable, ErrorKind::rejected,
                          ErrorKind::protocol, ErrorKind::too_large, ErrorKind::internal})
    reasons += fmt::format("{}`{}`", reasons.empty() ? "" : ", ", name(kind));
  return fmt::format(
      R"(
## Label values

| label | values |
|---|---|
| `status` | {}. See the `QuorumwatchConsumerLagging` runbook. `poison`: a message is redelivered repeatedly. `parked`: the queue intentionally has no consumers. |
| `reason` | {}. See the `QuorumwatchTargetDown` runbook. |
| `cause` | `planned` (leadership transfer or switchover), `unplanned`, `unknown` (either of the two), `failed` (an epoch without a leader) |
| `scope` | A shard (named by its slots), a partition or a lock. Only series about such a part of a target have this label. |
| `window` | `1m`, `15m` |
| `port_class` | The system of the target that is probed on this port, or `other`. |
| `what` | `topic`, `partition` |
)",
      statuses, reasons);
}

std::vector<MetricFamily> own_families() {
  auto own = exporting::SelfMetrics::families();
  for (const auto& family : exporting::NotificationMetrics::families()) own.push_back(family);
  for (const auto& family : exporting::RuleMetrics::families()) own.push_back(family);
  for (const auto& family : exporting::ReflectorMetrics::families()) own.push_back(family);
  for (const auto& family : exporting::JournalMetrics::families()) own.push_back(family);
  for (const auto& family : exporting::MemberMetrics::families()) own.push_back(family);
  for (const auto& family : exporting::PlacementMetrics::families()) own.push_back(family);
  for (const auto& family : exporting::start_families()) own.push_back(family);
  std::ranges::sort(own, {}, &MetricFamily::name);
  return own;
}

}  // namespace

std::vector<MetricFamily> all_families() {
  auto out = own_families();
  const auto add = [&out](std::span<const MetricFamily* const> families) {
    for (const auto* family : families) out.push_back(*family);
  };
  add(probes::target_families());
  add(signals::signal_families());
  for (const auto* kind : probes::probe_kinds()) add(kind->metrics);
  // Several kinds may have the same one.
  std::set<std::string_view> seen;
  std::erase_if(out, [&seen](const MetricFamily& family) { return !seen.insert(family.name).second; });
  return out;
}

std::string print_metrics() {
  std::string out =
      "# Metrics\n\nPrinted by `quorumwatch metrics`. A series whose value is unknown is absent, never 0.\n";
  out += table("Every target", "Every series has the labels `system` and `target` (the configured name).",
               values(probes::target_families()));
  out += table("Signals",
               "These metrics mean the same for every system that supports them. They also have the labels "
               "`system` and `target`. Metrics without the `quorumwatch` prefix are exported only if the "
               "target sets `compatibility`.",
               values(signals::signal_families()));
  for (const auto* kind : probes::probe_kinds()) {
    out += table(fmt::format("Only {}", kind->system), "Metrics specific to this system.",
                 values(kind->metrics));
  }
  out += table("The daemon itself", "These metrics have no `system` or `target` label unless listed.",
               own_families());
  return out + label_values();
}

std::string print_probes() {
  std::string out =
      "# Supported systems\n\nPrinted by `quorumwatch probes`. Run `quorumwatch probes SYSTEM` for a "
      "system's account setup,\nconfiguration keys and metrics.\n";
  for (const auto* kind : probes::probe_kinds()) {
    out += fmt::format("\n## {}\n\n{}", kind->system, about(*kind));
    if (kind->metrics.empty()) continue;
    out += "* System-specific metrics:";
    for (const auto* family : kind->metrics) out += fmt::format(" `{}`", family->name);
    out += '\n';
  }
  return out;
}

std::string print_probe(std::string_view system) {
  const auto kinds = probes::probe_kinds();
  const auto kind = std::ranges::find(kinds, system, &probes::ProbeKind::system);
  if (kind == kinds.end()) return "";
  auto out = fmt::format("# {}\n\n{}", system, about(**kind));
  if (const auto account = account_of(system); !account.empty()) out += "\n## Account\n" + account;
  const auto described = config_kinds();
  const auto keys = std::ranges::find(described, system, &config::Kind::system);
  out += fmt::format(
      "\n## Keys\n\nIn addition to the keys common to all targets (`quorumwatch reference`).\n\n{}",
      config::print_keys(*keys));
  out += table("Metrics", "In addition to the metrics common to all systems (`quorumwatch metrics`).",
               values((*kind)->metrics));
  return out + "\n## Alerts\n" + own_alerts(**kind) +
         "\nThe daemon serves a runbook for every alert at /runbooks/.\n";
}

}  // namespace qw
