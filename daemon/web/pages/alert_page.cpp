#include "daemon/alerting/rules/links.hpp"
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/pages/sections.hpp"

namespace qw::status {
namespace {

/// The limit for an explanation. The rest is available as plain text.
constexpr std::size_t kMaxExplained = 100'000;

}  // namespace

std::string alert_page(const View& view, std::string_view name, std::string_view path,
                       std::string_view as_text, std::string_view explanation) {
  Html html;
  html.leaf("h1", name);
  // Without a rule, the explanation says what is wrong with the name.
  if (view.alerts.any_rules) write_all_alerts(view, html);
  auto out = page_head(std::string(name) + " \xE2\x80\x93 quorumwatch", path, "", view.wall) + html.take();
  out += R"(<section id="part-explanation">)"
         "<h2>Explanation</h2><pre>" +
         escaped_lines(explanation, kMaxExplained) + "</pre>";
  Html links;
  links.leaf("a", {{"href", as_text}}, "View as plain text");
  {
    const auto line = links.in("p");
    links.leaf("a", {{"href", rules::replay_path(name)}}, "How often would it have fired this week?");
  }
  return out + links.take() + "</section>" + page_tail();
}

}  // namespace qw::status
