#include "daemon/web/runbooks/runbook_html.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/web/runbooks/runbooks.hpp"

namespace qw::exporting {
namespace {

constexpr auto kNoTag = std::string_view::npos;

std::string without_other_sections(std::string_view html, std::string_view system) {
  std::string out(html);
  for (const auto& other : runbook_systems()) {
    if (other.name == system) continue;
    const auto heading = fmt::format("<h3>{}</h3>", other.title);
    for (auto at = out.find(heading); at != kNoTag; at = out.find(heading, at)) {
      const auto end = std::min({out.find("<h3", at + 1), out.find("<h2", at + 1), out.size()});
      out.erase(at, end - at);
    }
  }
  return out;
}

bool is_item_of_other_systems(std::string_view item, std::string_view system) {
  constexpr std::size_t kLongestPrefix = 50;
  if (item.starts_with("\n<p>")) item.remove_prefix(4);
  const auto colon = item.substr(0, kLongestPrefix).find_first_of(":.<");
  if (colon == kNoTag || item[colon] != ':') return false;
  const auto prefix = item.substr(0, colon);
  const auto systems = runbook_systems();
  return std::ranges::any_of(systems, [&](const auto& known) { return prefix.starts_with(known.title); }) &&
         std::ranges::none_of(systems, [&](const auto& known) {
           return known.name == system && prefix.contains(known.title);
         });
}

std::string without_other_items(std::string html, std::string_view system) {
  constexpr std::string_view kOpen = "<li>", kClose = "</li>\n";
  for (auto at = html.find(kOpen); at != kNoTag; at = html.find(kOpen, at)) {
    const auto end = html.find(kClose, at);
    const bool is_nested = html.find(kOpen, at + 1) < end;
    if (end != kNoTag && !is_nested &&
        is_item_of_other_systems(std::string_view(html).substr(at + kOpen.size()), system)) {
      html.erase(at, end + kClose.size() - at);
    } else {
      ++at;
    }
  }
  return html;
}

/// A section can be left with only its heading, or with an empty list.
std::string without_empty_sections(std::string html) {
  for (const std::string_view list : {"<ul>\n</ul>\n", "<ol>\n</ol>\n"}) {
    for (auto at = html.find(list); at != kNoTag; at = html.find(list, at)) html.erase(at, list.size());
  }
  constexpr std::string_view kEmpty = "</h2>\n<h2";
  for (auto at = html.find(kEmpty); at != kNoTag; at = html.find(kEmpty, at))
    html.insert(at + kEmpty.find('\n'), "\n<p>This section has nothing for this system.</p>");
  return html;
}

/// `attributes` has the words after the backticks (dashboards/runbooks/README.md).
std::string block_head(std::string_view attributes) {
  const bool is_untested = attributes.contains(R"(data-meta="untried)");
  std::string_view note;
  if (is_untested) {
    note = "Untested. Check these commands before you run them.";
  } else if (attributes.contains(R"(data-meta="fix)")) {
    note = "These commands make changes.";
  } else if (attributes.ends_with(R"(admin")")) {
    note = "Log in as an administrator. The monitoring account may get an error or an incomplete result.";
  }
  return fmt::format(
      R"(<div class="commands{}"><p>{}<button type="button" aria-live="polite">Copy</button></p>)",
      is_untested ? " untested" : "", note);
}

}  // namespace

std::string runbook_for_system(std::string_view html, std::string_view system) {
  return without_empty_sections(without_other_items(without_other_sections(html, system), system));
}

std::string mark_runbook_blocks(std::string_view html) {
  constexpr std::string_view kOpen = R"(<pre><code class="language-sh")", kClose = "</code></pre>";
  std::string out;
  for (auto at = html.find(kOpen); at != kNoTag; at = html.find(kOpen)) {
    const auto code = html.find('>', at + kOpen.size());
    const auto end = html.find(kClose, code);
    if (end == kNoTag) break;
    out += fmt::format("{}{}<pre><code{}</code></pre></div>", html.substr(0, at),
                       block_head(html.substr(at, code - at)), html.substr(code, end - code));
    html.remove_prefix(end + kClose.size());
  }
  out += html;
  if (const auto step = out.find("<p><strong>First step:"); step != kNoTag)
    out.insert(step + 2, R"( class="first-step")");
  return out;
}

}  // namespace qw::exporting
