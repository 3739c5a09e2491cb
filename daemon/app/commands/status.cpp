#include "daemon/app/commands/status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>
#include <span>
#include <vector>

#include "daemon/alerting/templates/template_builtins.hpp"
#include "daemon/app/commands/consumer_table.hpp"
#include "daemon/app/commands/daemon_client.hpp"
#include "daemon/app/commands/text_table.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/words.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw {
namespace {

/// The daemon lists the worst incidents first. The table of targets shows the effects of the others.
constexpr std::size_t kMaxIncidentsOnScreen = 5;
/// With more targets, the output is cut to 24 lines. The daemon lists the worst targets first.
constexpr std::size_t kMaxTargetsInFull = 20;
constexpr std::size_t kIncidentsInBrief = 1, kTargetsInBrief = 8;
constexpr std::size_t kScreenColumns = 120;

std::string paragraph(std::string_view text) {
  return wrap_lines("", text, 2, kScreenColumns);
}

/// Each line of `text` begins with a line break, and becomes a paragraph.
std::string paragraphs(std::string_view text) {
  if (text.empty()) return "";
  std::string out = "\n";
  for (const auto line : split(text.substr(1), '\n')) out += paragraph(line);
  return out;
}

std::string printable_field(wire::JsonReader& object, std::string_view key) {
  return sanitize(object.text(key), kMaxDaemonResponseBytes);
}

Tone tone_of_verdict(std::string_view state) {
  if (state == "critical") return Tone::bad;
  return state == "healthy" ? Tone::good : Tone::plain;
}

std::string alerting_state(wire::JsonReader& incident) {
  if (incident.flag("paged")) return "critical alert raised";
  if (const auto alert = printable_field(incident, "disabled_alert"); !alert.empty())
    return fmt::format("the alert {} is disabled", alert);
  if (incident.text("severity") == "critical") return "no critical alert yet";
  return incident.flag("notified") ? "warning raised" : "no alert yet";
}

std::string incident_paragraph(wire::JsonReader& incident, std::string_view url, bool color, bool is_brief) {
  constexpr std::size_t kIndent = 14;
  const auto severity = printable_field(incident, "severity");
  auto out = "\n" + paint(severity, tone_of_verdict(severity), color) +
             wrap_lines(severity + ": ", printable_field(incident, "headline"), 2, kScreenColumns)
                 .substr(severity.size());
  const auto add = [&out](std::string_view label, const std::string& text) {
    if (!text.empty()) out += wrap_lines(fmt::format("  {:<12}", label), text, kIndent, kScreenColumns);
  };
  if (!is_brief) add("Problem:", printable_field(incident, "description"));
  const auto own = incident.plain("headline_duration_seconds");
  const auto duration =
      fmt::format("{} ({})", words::duration(static_cast<double>(own)), alerting_state(incident));
  add("Targets:", name_some(incident.names("targets")));
  if (incident.text("headline_ended").empty()) {
    add("Open for:", duration);
  } else {
    add("Lasted:", duration + "; related problems or alerts are still open");
  }
  add("Alert:", printable_field(incident, "delivery"));
  add("Cause:", printable_field(incident, "cause"));
  add("First step:", printable_field(incident, "first_step"));
  add("Details:", std::string(url) + printable_field(incident, "path"));
  return out;
}

std::string blind_spot_titles(wire::JsonReader& target) {
  std::vector<std::string> titles;
  for (auto& spot : target.list("blind_spots")) titles.push_back(printable_field(spot, "title"));
  return name_some(titles, 2);
}

std::string target_table(std::span<wire::JsonReader> targets, bool color, bool is_brief) {
  const bool has_blind_spots =
      std::ranges::any_of(targets, [](auto& target) { return !blind_spot_titles(target).empty(); });
  std::vector<Cell> columns{"TARGET", "SYSTEM", "STATE", "UP", "LEADER", "PROBLEM"};
  if (has_blind_spots) columns.insert(columns.end() - 1, "BLIND SPOTS");
  TextTable table(std::move(columns));
  const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : text; };
  for (auto& target : targets) {
    const auto state = printable_field(target, "state");
    const auto members = target.if_count("members").value_or(0);
    const auto up = target.if_count("members_up");
    auto leaders = target.names("leader_names");
    if (leaders.empty()) leaders = target.names("leaders");
    std::vector<Cell> row{
        printable_field(target, "name"),     printable_field(target, "system"),
        Cell(state, tone_of_verdict(state)), members > 0 && up ? fmt::format("{}/{}", *up, members) : "-",
        or_dash(name_some(leaders, 2)),      or_dash(printable_field(target, "summary"))};
    if (has_blind_spots) row.insert(row.end() - 1, or_dash(blind_spot_titles(target)));
    table.add(std::move(row));
  }
  if (!is_brief) table.wrap_last_cells(kScreenColumns);
  table.fit(kScreenColumns);
  return targets.empty() ? "" : "\n" + table.print(color);
}

std::string unlisted_voter_lines(std::span<wire::JsonReader> targets, std::size_t most) {
  std::string out;
  std::size_t count = 0;
  for (auto& target : targets) {
    const auto text = printable_field(target, "unlisted_voters");
    if (text.empty() || ++count > most) continue;
    out +=
        fmt::format("\n{} {}: {}.", printable_field(target, "system"), printable_field(target, "name"), text);
  }
  if (count > most) out += fmt::format(" {} targets omit voters.", count);
  return paragraphs(out);
}

/// Most targets have unverified writes, so only `status TARGET` explains them.
std::string blind_spot_lines(std::span<wire::JsonReader> targets, std::size_t most) {
  std::string out;
  std::size_t count = 0;
  for (auto& target : targets) {
    for (auto& spot : target.list("blind_spots")) {
      const auto kind = printable_field(spot, "kind");
      if (kind == "unlisted_voters" || (kind == "unverified_writes" && targets.size() > 1) || ++count > most)
        continue;
      out += fmt::format("\n{} {}: {}", printable_field(target, "system"), printable_field(target, "name"),
                         printable_field(spot, "advice"));
    }
  }
  if (count > most) out += fmt::format(" Use --json to list all {} blind spots.", count);
  return paragraphs(out);
}

std::string refused_write_lines(std::span<wire::JsonReader> targets, std::size_t most) {
  std::string out;
  std::size_t count = 0;
  for (auto& target : targets) {
    const auto replicas = target.names("refusing_writes");
    if (replicas.empty() || ++count > most) continue;
    out +=
        fmt::format("\n{} {}: clients keep writing to a replica, which refuses their writes: {}.",
                    printable_field(target, "system"), printable_field(target, "name"), name_some(replicas));
  }
  if (count > most) out += fmt::format(" {} targets have such a replica.", count);
  return paragraphs(out);
}

std::string recent_event_lines(std::span<wire::JsonReader> events, std::size_t most) {
  if (events.empty()) return "";
  std::string out = "\nLast 15 minutes:\n";
  for (auto& event : events.first(std::min(events.size(), most))) {
    const auto target = printable_field(event, "target");
    out += wrap_lines(
        "  ",
        fmt::format("{} ago, {}{}{}", words::duration(static_cast<double>(event.plain("age_seconds"))),
                    target, target.empty() ? "" : ": ", printable_field(event, "text")),
        4, kScreenColumns);
  }
  return out;
}

/// The daemon sends these only for `status TARGET`.
std::string unmeasured_signal_lines(std::span<wire::JsonReader> targets) {
  std::string out;
  for (auto& target : targets) {
    auto signals = target.list("unmeasured");
    if (signals.empty()) continue;
    out += fmt::format("\nNot measured for {} {}:\n", printable_field(target, "system"),
                       printable_field(target, "name"));
    for (auto& signal : signals)
      out += wrap_lines("  ", printable_field(signal, "title") + ": " + printable_field(signal, "advice"), 4,
                        kScreenColumns);
  }
  return out;
}

/// The daemon sends the consumers only for `status TARGET`.
std::string consumer_section(wire::JsonReader& target, bool color) {
  std::vector<exporting::ConsumerLine> lines;
  for (auto& consumer : target.list("consumers")) {
    lines.push_back({.group = printable_field(consumer, "group"),
                     .topic = printable_field(consumer, "topic"),
                     .backlog = printable_field(consumer, "backlog"),
                     .lag = printable_field(consumer, "lag"),
                     .status = printable_field(consumer, "status"),
                     .reason = printable_field(consumer, "reason")});
  }
  if (lines.empty()) return "";
  auto table = consumer_table(lines);
  table.wrap_last_cells(kScreenColumns);
  auto out = fmt::format("\nConsumers of {} {}:\n{}", printable_field(target, "system"),
                         printable_field(target, "name"), table.print(color));
  if (const auto omitted = target.if_count("omitted_consumers").value_or(0); omitted > 0)
    out += fmt::format("  and {} more\n", omitted);
  for (const auto& note : consumer_table_notes(lines)) out += "  " + paint(note, Tone::faint, color) + "\n";
  return out + "  To see when one of them warns or pages, run: quorumwatch explain NAME\n";
}

std::string omitted_targets(std::span<wire::JsonReader> targets) {
  std::map<std::string, std::size_t> by_state;
  for (auto& target : targets) ++by_state[printable_field(target, "state")];
  std::string counts;
  for (const auto& [state, count] : by_state)
    counts += fmt::format("{}{} {}", counts.empty() ? "" : ", ", count, state);
  return fmt::format("\n{} more targets: {}. Use --json to list all.\n", targets.size(), counts);
}

}  // namespace

Result<StatusScreen> status_screen(std::string_view body, std::string_view url, bool color) {
  auto health = wire::JsonReader::of(body, kMaxDaemonResponseBytes);
  auto verdict = health.inner("verdict");
  const auto state = printable_field(verdict, "state");
  auto text = fmt::format("Health: {}. {}\n", paint(state, tone_of_verdict(state), color),
                          printable_field(verdict, "summary"));
  if (const auto note = printable_field(health, "delivery_note"); !note.empty()) text += paragraph(note);
  for (auto& warning : health.list("configuration_warnings"))
    text += paint(trim(paragraph(printable_field(warning, "text"))), Tone::bad, color) + "\n";

  auto incidents = health.list("incidents");
  auto targets = health.list("targets");
  const bool is_brief = targets.size() > kMaxTargetsInFull;
  const auto shown = std::min(incidents.size(), is_brief ? kIncidentsInBrief : kMaxIncidentsOnScreen);
  for (auto& incident : std::span(incidents).first(shown))
    text += incident_paragraph(incident, url, color, is_brief);
  if (shown < incidents.size())
    text +=
        fmt::format("\n{} incidents are open. The worst are listed at {}/incident/\n", incidents.size(), url);

  text +=
      target_table(std::span(targets).first(is_brief ? kTargetsInBrief : targets.size()), color, is_brief);
  text += unlisted_voter_lines(targets, is_brief ? 1 : targets.size());
  text += blind_spot_lines(targets, is_brief ? 1 : kMaxTargetsInFull);
  text += refused_write_lines(targets, is_brief ? 1 : targets.size());
  for (auto& target : targets) text += consumer_section(target, color);
  auto recent = health.list("recent");
  text += recent_event_lines(recent, is_brief ? 1 : recent.size());
  text += unmeasured_signal_lines(targets);
  if (const auto note = printable_field(health, "heartbeat_note"); !note.empty())
    text += "\n" + paragraph(note);
  if (is_brief) text += omitted_targets(std::span(targets).subspan(kTargetsInBrief));
  return health.finish(StatusScreen{.state = state, .text = std::move(text)});
}

int status_command(const Flags& flags, std::ostream& out, std::ostream& err, bool color) {
  const auto query = flags.target.empty() ? "" : "?target=" + rules::query_escape(flags.target);
  const auto response = query_daemon(flags, "/api/v1/health" + query, err);
  if (!response) return response.error();
  const auto screen = status_screen(response->body, response->url, color);
  if (!screen) {
    err << fmt::format("quorumwatch: {}: unexpected response: {}\n", response->url, screen.error().message());
    return 1;
  }
  out << (flags.json ? fmt::format("{}\n", trim(response->body)) : screen->text);

  if (flags.fail_on.empty()) return 0;
  if (screen->state == "critical" || screen->state == flags.fail_on) return 3;
  // A script must not take a missing verdict for a good one.
  return screen->state == "healthy" || screen->state == "warning" ? 0 : 1;
}

}  // namespace qw
