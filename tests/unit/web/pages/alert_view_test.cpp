#include "daemon/web/pages/alert_view.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/alerting/rules/scripted_source.hpp"
#include "daemon/web/pages/sections.hpp"
#include "tests/unit/web/pages/markup.hpp"

namespace qw::status {
namespace {

TEST(AlertView, SeparatesFiringSinceFromActiveSince) {
  rules::GroupSettings settings;
  settings.external_labels = std::make_shared<const Labels>();
  rules::RuleEngine engine;
  auto read =
      rules::read_rule_file("groups: [{name: g, rules: [{alert: A, expr: vector(1), for: 1m}]}]", "r.yml");
  engine.replace(std::move(read.groups), settings, 0);
  const auto list_at = [&engine](rules::Millis at) {
    const rules::ScriptedSource source;
    engine.group(0).evaluate(source, at, {});
    View view;
    view.alerts = alerts_of(engine, {});
    view.wall = WallTime(std::chrono::milliseconds(at));
    Html html;
    write_alert_list(view, html);
    return read_markup(html.take()).text;
  };
  const auto pending = list_at(60'000);
  EXPECT_THAT(pending, testing::HasSubstr("pending since 00:01:00"));
  EXPECT_THAT(pending, testing::Not(testing::HasSubstr("active since")));
  EXPECT_THAT(list_at(120'000),
              testing::HasSubstr("firing since 00:02:00 (just now)active since 00:01:00 (1m ago)"));
}

}  // namespace
}  // namespace qw::status
