#include "daemon/web/pages/page.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/signal_table.hpp"

namespace qw::status {
namespace {

struct Writer {
  std::string_view id;
  void (*write)(const View& view, Html& html);
};
constexpr Writer kWriters[] = {
    {"part-wrong", write_wrong_now},   {"part-targets", write_signals},   {"part-hosts", write_hosts},
    {"part-history", write_history},   {"part-alerts", write_alert_list}, {"part-placement", write_placement},
    {"part-timeline", write_timeline},
};

std::string navigation(std::string_view path) {
  struct Link {
    std::string_view name, path, prefix;
  };
  constexpr Link kLinks[] = {{"overview", "/", "/?"},         {"clusters", "/clusters", "/target/"},
                             {"hosts", "/hosts", "/hosts"},   {"incidents", "/incident/", "/incident/"},
                             {"alerts", "/alerts", "/alert"}, {"runbooks", "/runbooks/", "/runbooks/"}};
  // A runbook has no <base>, because its links to other runbooks are relative.
  const std::string home = path.starts_with("/runbooks/") ? "../" : "/";
  Html html;
  {
    const auto name = html.in("p", {{"class", "name"}});
    html.leaf("a", {{"href", home}}, "quorumwatch");
  }
  {
    const auto nav = html.in("nav", {{"aria-label", "main pages"}});
    for (const auto& link : kLinks) {
      const bool is_current = path.substr(0, path.find('?')) == link.path || path.starts_with(link.prefix);
      html.leaf("a",
                {{"href", home + std::string(link.path.substr(1))},
                 {"aria-current", is_current ? "page" : "false"}},
                link.name);
    }
  }
  {
    const auto form = html.in("form", {{"action", from_base(home + "search")}, {"role", "search"}});
    html.lone("input",
              {{"type", "search"}, {"name", "q"}, {"aria-label", "Search"}, {"placeholder", "search"}});
  }
  return html.take();
}

}  // namespace

std::vector<Section> sections(const View& view) {
  std::vector<Section> out;
  for (const auto& [id, write] : kWriters) {
    Html html;
    {
      const auto part = html.in("div", {{"id", id}});
      write(view, html);
    }
    out.push_back({std::string(id), html.take()});
  }
  return out;
}

std::string way_home(std::string_view path) {
  std::string out;
  for (auto folders = std::ranges::count(path, '/'); folders > 1; --folders) out += "../";
  return out.empty() ? "./" : out;
}

std::string page_header(std::string_view path, WallTime now) {
  Html html;
  {
    const auto state = html.in("p", {{"id", "state"}, {"class", "soft"}});
    html.text("as of ");
    const auto full = format_time(now);
    html.leaf("time", {{"id", "as-of"}, {"datetime", full}}, format_time_of_day(now));
    html.text(" ");
    // The script enables it.
    html.leaf("button", {{"id", "zone"}, {"type", "button"}, {"disabled", ""}}, "UTC");
    html.text(" ");
    html.leaf("span", {{"id", "connection"}, {"role", "status"}}, "");
  }
  return "<header>" + navigation(path) + html.take() + "</header>";
}

std::string missing_page(std::string_view title, std::string_view path, WallTime now) {
  Html html;
  {
    const auto part = html.in("div", {{"id", "part-missing"}});
    html.leaf("h1", title);
  }
  return page_head(title, path, "", now) + html.take() + page_tail();
}

std::string page_head(std::string_view title, std::string_view path, std::string_view live, WallTime now) {
  Html html;
  html.doctype();
  // The elements that end with the page are closed by page_tail().
  auto out = html.take() + R"(<html lang="en"><head>)";
  html.lone("meta", {{"charset", "utf-8"}});
  html.lone("base", {{"href", way_home(path)}});
  html.leaf("title", title);
  html.lone("meta", {{"name", "viewport"}, {"content", "width=device-width, initial-scale=1"}});
  html.lone("meta", {{"name", "color-scheme"}, {"content", "light dark"}});
  html.lone("link", {{"rel", "icon"}, {"href", "/status.svg"}});
  html.lone("link", {{"rel", "stylesheet"}, {"href", style_sheet_url()}});
  {
    const auto without_script = html.in("noscript");
    html.lone("meta", {{"http-equiv", "refresh"}, {"content", "10"}});
  }
  {
    const auto script = html.in("script", {{"src", script_url()}, {"defer", ""}});
  }
  out += html.take() + "</head>";
  out += fmt::format(R"(<body data-live="{}">)", escaped(from_base(live)));
  html.leaf("a", {{"class", "skip"}, {"href", std::string(path) + "#main"}}, "Skip to current problems");
  return out + html.take() + page_header(path, now) + R"(<main id="main" tabindex="-1">)";
}

std::string page_tail() {
  Html html;
  {
    const auto footer = html.in("footer");
    const auto nav = html.in("nav", {{"aria-label", "other views"}});
    html.leaf("a", {{"href", "/metrics"}}, "metrics");
    html.leaf("a", {{"href", "/api/v1/targets"}}, "targets as JSON");
    html.leaf("a", {{"href", "/api/v1/alerts"}}, "alerts as JSON");
    html.leaf("a", {{"href", "/api/v1/rules"}}, "rules as JSON");
    html.leaf("span", {{"id", "zone-note"}, {"class", "soft"}}, "all times are UTC");
  }
  return "</main>" + html.take() + "</body></html>\n";
}

}  // namespace qw::status
