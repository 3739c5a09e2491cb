#include "config/alertmanager_routes.hpp"

#include <gtest/gtest.h>

#include <string>

namespace qw::config {
namespace {

bool lacks_route(const std::string& child) {
  return is_unrouted("route: {receiver: a, routes: [{match: {team: b}}, " + child + "]}",
                     {{"alertname", "QuorumwatchWatchdog"}, {"severity", "none"}, {"site", "a \"b\"\n"}});
}

TEST(AlertmanagerRoutes, EveryKindOfMatcherCanMatch) {
  for (const auto* child :
       {"{}", "{match: {severity: none}}", "{match_re: {alertname: '.*Watchdog'}}",
        R"({matchers: ['alertname=~"Watchdog|Quorum.+"', 'severity!="critical"']})",
        R"({matchers: ['team=""', 'team!~"\\w+"']})", R"({matchers: ['site="a \"b\"\n"']})"})
    EXPECT_FALSE(lacks_route(child)) << child;
}

TEST(AlertmanagerRoutes, OneFailingMatcherExcludesARouteAndItsChildren) {
  EXPECT_TRUE(is_unrouted("route: {receiver: a}", {}));
  for (const auto* child :
       {"{match: {severity: critical}, routes: [{}]}", "{match_re: {alertname: Watchdog}}",
        R"({matchers: ['severity="none"', 'team!=""']})", R"({matchers: ['alertname!~"Q.*"']})",
        R"({match: {severity: none}, matchers: ['site="a"']})"})
    EXPECT_TRUE(lacks_route(child)) << child;
}

TEST(AlertmanagerRoutes, WhatCannotBeReadMayMatch) {
  for (const auto* text : {"", "<html>", "{", "receivers: []", "route: a", "route: {routes: a}"})
    EXPECT_FALSE(is_unrouted(text, {})) << text;
  for (const auto* child : {R"({matchers: ['a=~"("']})", R"({matchers: ['"a.b"="c"']})", "{other: [a, b]}"})
    EXPECT_FALSE(lacks_route(child)) << child;
}

}  // namespace
}  // namespace qw::config
