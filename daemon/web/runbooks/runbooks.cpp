#include "daemon/web/runbooks/runbooks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/words.hpp"
#include "daemon/web/runbooks/runbook_html.hpp"

namespace qw::exporting {
namespace {

constexpr std::string_view kFolder = "/runbooks";

constexpr std::string_view kRunbookStyle = R"css(.runbook h1 { padding-bottom: .2rem; }
.runbook h2 { margin-top: 1.5rem; }
.runbook p, .runbook ul, .runbook ol, .runbook table, .runbook details { margin-top: .6rem; }
.runbook ul, .runbook ol { padding-left: 1.5rem; list-style: revert; }
.runbook li { margin-top: .25rem; }
.runbook code, .runbook pre { font: .875rem/1.5 ui-monospace, Menlo, Consolas, monospace; }
.runbook .first-step { padding: .6rem .9rem; border-left: 4px solid var(--bad); background: var(--bad-wash); }
.runbook .commands { margin-top: .6rem; border: 1px solid var(--line); border-radius: 6px; background: var(--paper); }
.runbook .commands > p { display: flex; gap: 1rem; align-items: baseline; margin: 0; padding: .3rem .4rem 0 .7rem;
  font-size: .875rem; color: var(--soft); }
.runbook .commands.untested { border-color: var(--part); }
.runbook .commands.untested > p { color: var(--part); }
.runbook pre { margin: 0; padding: .4rem .7rem .6rem; white-space: pre-wrap; }
.runbook button { flex: none; margin-left: auto; padding: .1rem .7rem; border: 1px solid var(--line); border-radius: 5px;
  background: var(--sheet); color: var(--link); font: inherit; cursor: pointer; }
/* Without the script, one click selects a whole block. */
@media (scripting: none) {
  .runbook button { display: none; }
  .runbook .commands pre { -webkit-user-select: all; user-select: all; }
}
)css";

net::ServerReply runbook_asset(std::string_view type, std::string_view text) {
  auto reply = net::reply(200, std::string(type), std::string(text));
  reply.headers.emplace_back("Cache-Control", "no-cache");
  reply.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return reply;
}

/// The script keeps a page with the state of an alert up to date.
enum class Content : std::uint8_t { fixed, current };

net::ServerReply page(unsigned status, std::string_view title, std::string_view body, WallTime now,
                      Content content = Content::fixed) {
  const auto from_folder = [](const std::string& url) { return status::escaped(status::from_base(url)); };
  auto reply =
      net::reply(status, "text/html; charset=utf-8",
                 fmt::format(R"(<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><title>{}</title>
<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<link rel="icon" href="../status.svg"><link rel="stylesheet" href="../{}">
<link rel="stylesheet" href="runbook.css"><script src="../{}" defer></script></head>
<body>{}
<main id="main"><section id="{}" class="runbook">
{}</section></main><footer><span id="zone-note" class="soft">all times are UTC</span></footer></body></html>
)",
                             status::escaped(title), from_folder(status::style_sheet_url()),
                             from_folder(status::script_url()), status::page_header("/runbooks/", now),
                             content == Content::current ? "part-runbook" : "runbook", body));
  reply.headers.emplace_back("Cache-Control", "no-store");
  reply.headers.emplace_back("Content-Security-Policy", std::string(status::kPolicy));
  reply.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return reply;
}

/// What stands between the two, the first time; empty where they do not.
std::string_view between(std::string_view text, std::string_view before, std::string_view after) {
  const auto found = text.find(before);
  if (found == std::string_view::npos) return {};
  const auto begin = found + before.size();
  const auto end = text.find(after, begin);
  return end == std::string_view::npos ? std::string_view() : text.substr(begin, end - begin);
}

/// Also the topic of the alerts that have no rule, such as the watchdog.
constexpr std::string_view kMonitoringTopic = "Reachability, hosts and monitoring";

/// The topic of an alert is that of its rule file.
std::map<std::string_view, std::string> topics_by_alert() {
  const std::map<std::string_view, std::string_view> titles{{"clock", "Clocks"},
                                                            {"daemon", kMonitoringTopic},
                                                            {"scrapes", kMonitoringTopic},
                                                            {"leadership", "Leaders, quorum and split brain"},
                                                            {"round_trip", "Network latency and loss"},
                                                            {"service", "Reads, writes and limits"}};
  constexpr std::string_view kKey = "- alert: ";
  std::map<std::string_view, std::string> out;
  for (const auto& [name, text] : builtin_rule_files()) {
    const auto stem = name.substr(0, name.find('.'));
    const auto title = status::sentence(std::string(titles.contains(stem) ? titles.at(stem) : stem));
    for (auto at = text.find(kKey); at != std::string_view::npos; at = text.find(kKey, at + 1))
      out.emplace(between(text.substr(at), kKey, "\n"), title);
  }
  return out;
}

/// Each with the two sentences that it begins with: impact, and whether it can wait.
net::ServerReply index(WallTime now) {
  static const auto kTopics = topics_by_alert();
  std::map<std::string_view, std::string> rows;
  for (const auto& source : runbook_sources()) {
    if (source.name == kVariables) continue;
    const auto topic = kTopics.find(source.name);
    rows[topic == kTopics.end() ? kMonitoringTopic : topic->second] += fmt::format(
        "<tr><th scope=\"row\"><a href=\"{0}\">{0}</a></th><td>{1}</td><td data-n=\"can it "
        "wait?\">{2}</td></tr>\n",
        status::escaped(source.name), between(source.html, "Impact</h2>\n<p>", "</p>"),
        between(source.html, "morning?</strong>", "</p>"));
  }
  std::string body = "<h1>Runbooks</h1>\n<p><a href=\"VARIABLES\">Variables used in the commands</a></p>\n";
  for (const auto& [topic, table] : rows) {
    body += fmt::format(
        "<details><summary>{}</summary><table>\n"
        "<thead><tr><th>alert</th><th>impact</th><th>can it wait until morning?</th></tr></thead>\n"
        "<tbody>\n{}</tbody></table></details>\n",
        topic, table);
  }
  return page(200, "Runbooks", body, now);
}

net::ServerReply not_found(std::string_view wanted, WallTime now) {
  std::vector<std::string_view> names;
  for (const auto& source : runbook_sources()) names.push_back(source.name);
  const auto near = nearest(wanted, names);
  status::Html body;
  body.leaf("h1", "Runbook not found");
  body.leaf("p", wanted);
  if (near) {
    const auto line = body.in("p");
    body.text("Did you mean ");
    body.leaf("a", {{"href", *near}}, *near);
    body.text("?");
  }
  return page(404, "No such runbook", body.str(), now);
}

}  // namespace

std::string_view runbook_name(std::string_view path) {
  path.remove_prefix(std::min(path.size(), kFolder.size() + 1));
  if (path.ends_with(".md")) path.remove_suffix(3);
  return path;
}

net::ServerReply runbook_reply(std::string_view path, const RunbookNow& now, WallTime at) {
  if (path == kFolder) {
    // Relative links need the last slash.
    auto reply = net::text_reply(308, "");
    reply.headers.emplace_back("Location", "runbooks/");
    return reply;
  }
  path = runbook_name(path);
  if (path.empty() || path == "README") return index(at);
  if (path == "runbook.css") return runbook_asset("text/css; charset=utf-8", kRunbookStyle);
  const auto sources = runbook_sources();
  const auto found = std::ranges::find(sources, path, &RunbookSource::name);
  if (found == sources.end()) return not_found(path, at);
  if (!now || found->name == kVariables) return page(200, found->name, mark_runbook_blocks(found->html), at);
  return page(200, found->name, mark_runbook_blocks(now(*found)), at, Content::current);
}

}  // namespace qw::exporting
