#include "daemon/export/runbooks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "daemon/base/text.hpp"
#include "daemon/status/html.hpp"
#include "daemon/status/page.hpp"

namespace qw::exporting {
namespace {

constexpr std::string_view kFolder = "/runbooks";

net::ServerReply page(unsigned status, std::string_view title, std::string_view body) {
  auto reply = net::reply(
      status, "text/html; charset=utf-8",
      fmt::format(
          R"(<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><title>{0}</title>
<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,"><link rel="stylesheet" href="../{1}"></head>
<body><header><p class="name"><a href="../">quorumwatch</a></p><p><a href="./">all runbooks</a></p></header>
<main id="main"><section class="runbook">
{2}</section></main></body></html>
)",
          status::escaped(title), status::escaped(status::from_base(status::style_sheet_url())), body));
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

/// Each with the two sentences that it begins with: impact, and whether it can wait.
net::ServerReply index() {
  std::string body =
      "<h1>Runbooks</h1>\n<p><a href=\"VARIABLES\">Variables used in the commands</a></p>\n<table>\n"
      "<thead><tr><th>alert</th><th>impact</th><th>can it wait until "
      "morning?</th></tr></thead>\n<tbody>\n";
  for (const auto& source : runbook_sources()) {
    if (source.name == kVariables) continue;
    body += fmt::format("<tr><th scope=\"row\"><a href=\"{0}\">{0}</a></th><td>{1}</td><td>{2}</td></tr>\n",
                        status::escaped(source.name), between(source.html, "<p>", "</p>"),
                        between(source.html, "morning?</strong>", "</p>"));
  }
  return page(200, "Runbooks", body + "</tbody></table>\n");
}

net::ServerReply not_found(std::string_view wanted) {
  std::vector<std::string_view> names;
  for (const auto& source : runbook_sources()) names.push_back(source.name);
  const auto near = nearest(wanted, names);
  auto body = fmt::format("<h1>Runbook not found</h1>\n<p>{}</p>\n", status::escaped(wanted));
  if (near) body += fmt::format("<p>Did you mean <a href=\"{0}\">{0}</a>?</p>\n", status::escaped(*near));
  return page(404, "No such runbook", body);
}

}  // namespace

std::string_view runbook_name(std::string_view path) {
  path.remove_prefix(std::min(path.size(), kFolder.size() + 1));
  if (path.ends_with(".md")) path.remove_suffix(3);
  return path;
}

net::ServerReply runbook_reply(std::string_view path, const RunbookNow& now) {
  if (path == kFolder) {
    // Relative links need the last slash.
    auto reply = net::text_reply(308, "");
    reply.headers.emplace_back("Location", "runbooks/");
    return reply;
  }
  path = runbook_name(path);
  if (path.empty() || path == "README") return index();
  const auto sources = runbook_sources();
  const auto found = std::ranges::find(sources, path, &RunbookSource::name);
  if (found == sources.end()) return not_found(path);
  if (!now || found->name == kVariables) return page(200, found->name, found->html);
  const auto top = std::min(found->html.find(R"(<h2 id="first-commands">)"), found->html.size());
  return page(200, found->name,
              fmt::format("{}{}{}", found->html.substr(0, top), now(*found), found->html.substr(top)));
}

}  // namespace qw::exporting
