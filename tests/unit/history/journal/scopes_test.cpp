#include <gmock/gmock.h>

#include "tests/unit/history/journal/rounds.hpp"

namespace qw::journal {
namespace {

TEST(WatchOfScopes, NamesTheScopeAndKeepsEachApart) {
  JudgedWatch watch;
  Rounds rounds;
  const auto round = [&](int second, std::string_view holder) {
    rounds.say("leader_absent_seconds", 0).say("leader_absent_seconds", 20, {{"scope", "0-5460"}});
    rounds.say("leader_absent_limit_seconds", 19, {{"scope", "0-5460"}});
    rounds.say("lock_holder", 1, {{"scope", "jobs"}, {"holder", holder}});
    rounds.say("leader_elections_total", second, {{"scope", "jobs"}, {"cause", "planned"}});
    return watch.on_round(rounds.good(second));
  };
  round(0, "a");
  const auto events = round(1, "b");
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].subject, "jobs");
  EXPECT_EQ(events[0].text, "b became leader after a planned election; previous leader: a");
  ASSERT_EQ(watch.conditions().size(), 1U);
  EXPECT_EQ(watch.conditions()[0].subject, "0-5460");
  EXPECT_EQ(watch.conditions()[0].severity, Severity::critical);
}

}  // namespace
}  // namespace qw::journal
