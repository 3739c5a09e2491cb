#include "config/alertmanager_routes.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace qw::config {
namespace {

bool heartbeat_lacks_route_in(const std::string& text) {
  const auto alert = [](const char* name, const char* severity) {
    return Labels{{"alertname", name}, {"fault", name}, {"severity", severity}, {"site", "a \"b\"\n"}};
  };
  const std::vector others{alert("QuorumwatchNoLeader", "critical"), alert("QuorumwatchClockSkew", "warning"),
                           alert("QuorumwatchClockSkew", "info")};
  return lacks_own_route(text, alert("QuorumwatchWatchdog", "none"), others);
}

bool lacks_route(const std::string& children) {
  return heartbeat_lacks_route_in("route: {receiver: a, routes: [{match: {team: b}}, " + children + "]}");
}

TEST(AlertmanagerRoutes, EveryKindOfMatcherCanMatch) {
  for (const auto* child : {"{match: {severity: none}}", "{match_re: {alertname: '.*Watchdog'}}",
                            R"({matchers: ['alertname=~"Watchdog|Quorum.+dog"', 'severity!="critical"']})",
                            R"({matchers: ['team=""', 'team!~"\\w+"', 'severity!~"info|warning|critical"']})",
                            R"({matchers: ['site="a \"b\"\n"', 'fault="QuorumwatchWatchdog"']})"})
    EXPECT_FALSE(lacks_route(child)) << child;
}

TEST(AlertmanagerRoutes, OneFailingMatcherExcludesARouteAndItsChildren) {
  EXPECT_TRUE(heartbeat_lacks_route_in("route: {receiver: a}"));
  for (const auto* child :
       {"{match: {severity: critical}, routes: [{match: {severity: none}}]}",
        "{match_re: {alertname: Watchdog}}", R"({matchers: ['severity="none"', 'team!=""']})",
        R"({matchers: ['alertname!~"Q.*"']})", R"({match: {severity: none}, matchers: ['site="a"']})"})
    EXPECT_TRUE(lacks_route(child)) << child;
}

TEST(AlertmanagerRoutes, ARouteThatAlsoMatchesAnotherAlertDoesNotCount) {
  for (const auto* child :
       {"{}", "{continue: true}", R"({matchers: ['severity!="critical"']})",
        R"({matchers: ['env!~"dev|test"']})", R"({matchers: ['severity!~"warning|critical"']})",
        R"({matchers: ['fault!=""'], routes: [{}]})", "{match_re: {alertname: 'Quorumwatch.*'}}",
        "{match_re: {alertname: '.*(Watchdog|NoLeader)'}}"})
    EXPECT_TRUE(lacks_route(child)) << child;
}

TEST(AlertmanagerRoutes, TheRouteMayBeAtAnyDepth) {
  EXPECT_FALSE(lacks_route("{routes: [{routes: [{match: {severity: none}}]}]}"));
  EXPECT_FALSE(lacks_route(
      R"({matchers: ['severity!="info"'], routes: [{matchers: ['severity!~"warning|critical"']}]})"));
}

TEST(AlertmanagerRoutes, AnEarlierRouteHidesItUnlessThatContinues) {
  EXPECT_TRUE(lacks_route("{continue: false}, {match: {severity: none}}"));
  EXPECT_FALSE(lacks_route("{continue: true}, {match: {severity: none}}"));
}

TEST(AlertmanagerRoutes, AConfigurationThatCannotBeReadMayHaveTheRoute) {
  for (const auto* text : {"", "<html>", "{", "receivers: []", "route: a", "route: {routes: a}"})
    EXPECT_FALSE(heartbeat_lacks_route_in(text)) << text;
  std::string many;
  for (int route = 0; route < 5000; ++route) many += "{continue: true}, ";
  EXPECT_FALSE(lacks_route(many + "{}"));
}

TEST(AlertmanagerRoutes, AMatcherThatCannotBeReadNeitherCountsNorHidesTheRoute) {
  for (const std::string child : {R"({matchers: ['a=~"("']})", R"({matchers: ['"a.b"="c"']})"}) {
    EXPECT_TRUE(lacks_route(child)) << child;
    EXPECT_FALSE(lacks_route(child + ", {match: {severity: none}}")) << child;
  }
}

}  // namespace
}  // namespace qw::config
