#pragma once
#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/web/pages/page.hpp"
#include "tests/unit/web/metrics/exposition.hpp"
#include "tests/unit/web/pages/listed_view.hpp"
#include "tests/unit/web/pages/markup.hpp"

/// Builds views of a few rounds, and reads their sections.
namespace qw::status::small {

constexpr MetricFamily gauge_named(std::string_view name) {
  return {name, MetricType::gauge, "x", "member method direction state"};
}
inline constexpr auto kUp = gauge_named("quorumwatch_member_up");
inline constexpr auto kLeads = gauge_named("quorumwatch_leader_claim");
inline constexpr auto kLeaderCount = gauge_named("quorumwatch_leaders");
inline constexpr WallTime kNoon{std::chrono::hours(24 * 20'000 + 12)};

inline View view_with(std::vector<RoundPtr> rounds) {
  auto snapshot = std::make_shared<store::Snapshot>();
  snapshot->rounds = std::move(rounds);
  View out;
  out.snapshot = std::move(snapshot);
  out.wall = kNoon;
  return out;
}

inline std::string html_in(const View& view, std::string_view id) {
  for (auto& section : sections(with_listed_alerts(view))) {
    if (section.id != id) continue;
    EXPECT_THAT(read_markup(section.html).problems, testing::IsEmpty());
    return std::move(section.html);
  }
  ADD_FAILURE() << "no section " << id;
  return {};
}

inline std::string text_in(const View& view, std::string_view id) {
  return read_markup(html_in(view, id)).text;
}

/// Without what the reader has to open first.
inline std::string visible_in(const View& view, std::string_view id) {
  auto html = html_in(view, id);
  for (auto at = html.find("</summary>"); at != std::string::npos; at = html.find("</summary>", at)) {
    at += std::string_view("</summary>").size();
    html.erase(at, html.find("</details>", at) - at);
  }
  return read_markup(html).text;
}

}  // namespace qw::status::small
