#include "daemon/history/journal/earlier_alerts.hpp"

#include <gtest/gtest.h>

#include "daemon/history/journal/open_events.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::journal {
namespace {

Event earlier_alert(const std::string& name) {
  return {.at = wall(0),
          .kind = Kind::alert,
          .change = Change::began,
          .severity = Severity::critical,
          .target = {.system = "redis", .name = "cache"},
          .subject = name,
          .what = "firing",
          .text = "firing",
          .evidence = {}};
}

TEST(EarlierAlerts, EndsOnlyAlertsThatThisRunHasNeitherFoundNorEnded) {
  EarlierAlerts alerts;
  for (const auto* name : {"Gone", "Resolved", "StillFiring"}) alerts.add(earlier_alert(name));
  alerts.observe(std::vector{earlier_alert("Gone"), end_of(earlier_alert("Resolved"), wall(60), "resolved")});

  const auto ends =
      alerts.settle({{{.system = "redis", .name = "cache"}, "StillFiring", "firing"}}, wall(120));
  ASSERT_EQ(ends.size(), 1U);
  EXPECT_EQ(ends[0].subject, "Gone");
  EXPECT_EQ(ends[0].change, Change::ended);
  EXPECT_EQ(ends[0].text, "resolved while the daemon was down");
  EXPECT_TRUE(alerts.empty());
}

}  // namespace
}  // namespace qw::journal
