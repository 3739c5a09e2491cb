#include "daemon/alerting/notify/silence_watch.hpp"

#include <gtest/gtest.h>

namespace qw::notify {
namespace {

// As Alertmanager 0.25 answers.
TEST(Silences, AreReadFromTheListOfAlerts) {
  const auto read = read_silenced(
      R"([{"annotations":{},"endsAt":"2026-12-21T07:00:00.000Z","fingerprint":"1","receivers":[{"name":"a"}],)"
      R"("startsAt":"2026-12-21T06:00:00.000Z","status":{"inhibitedBy":[],"silencedBy":["e0d3"],"state":"suppressed"},)"
      R"("labels":{"alertname":"Down","target":"a"}},)"
      R"({"status":{"inhibitedBy":["1"],"silencedBy":[],"state":"suppressed"},"labels":{"alertname":"Other"}}])");
  ASSERT_TRUE(read);
  EXPECT_EQ(*read, (std::set<Labels>{{{"alertname", "Down"}, {"target", "a"}}}));
}

TEST(Silences, WhatIsNoListIsRefused) {
  for (const auto* body : {"", "{}", "[", "<html>"}) EXPECT_FALSE(read_silenced(body)) << body;
  EXPECT_TRUE(read_silenced("[]")->empty());
  EXPECT_TRUE(read_silenced("[1, {\"status\": 2}, {\"status\": {\"silencedBy\": 3}}]")->empty());
}

}  // namespace
}  // namespace qw::notify
