#include "daemon/app/commands/reference.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string page_of(std::string_view name) {
  const auto page = print_probe(name);
  return page ? *page : "error: " + std::string(page.error().message());
}

TEST(SystemPage, EverySystemHasAllSections) {
  for (const auto& kind : config_kinds()) {
    for (const auto* part : {"\n## Account\n\n", "\n```yaml\ntargets:\n", "\n## Keys\n", "\n## Metrics\n",
                             "[QuorumwatchTargetDown]", "\n## Limits\n"})
      EXPECT_THAT(page_of(kind.system), HasSubstr(part)) << kind.system;
  }
}

TEST(SystemPage, GeneratesOnlyItsOwnPasswords) {
  EXPECT_THAT(page_of("redis"),
              HasSubstr("\n[ -s redis.password ] || (umask 077; openssl rand -hex 24 >redis.password)\n"));
  EXPECT_THAT(page_of("redis"), Not(HasSubstr("postgres")));
  EXPECT_THAT(page_of("host"), Not(HasSubstr("openssl rand")));
}

TEST(SystemPage, ListsTheAlertsThatTheSystemCanRaise) {
  for (const auto* alert : {"QuorumwatchSlotLost", "QuorumwatchSplitBrain", "QuorumwatchClockSkewed"})
    EXPECT_THAT(page_of("postgres"), HasSubstr(alert));
  EXPECT_THAT(page_of("redis"), Not(HasSubstr("QuorumwatchSlotLost")));
  EXPECT_THAT(page_of("zookeeper"), Not(HasSubstr("QuorumwatchClockSkewed")));
}

TEST(SystemPage, IsFoundByTheNameOfAProduct) {
  EXPECT_EQ(page_of("PostgreSQL"), page_of("postgres"));
  EXPECT_EQ(page_of("mariadb"), page_of("mysql"));
  EXPECT_EQ(page_of("galera"), page_of("mysql"));
  EXPECT_EQ(page_of("valkey"), page_of("redis"));
  EXPECT_EQ(page_of("patroni"), page_of("application"));
}

TEST(SystemPage, AnUnknownNameGetsASuggestionOrTheList) {
  EXPECT_EQ(page_of("kafak"), "error: unknown system 'kafak'; did you mean 'kafka'?");
  EXPECT_EQ(page_of("mariabd"), "error: unknown system 'mariabd'; did you mean 'mariadb'?");
  EXPECT_THAT(page_of("oracle"), HasSubstr("unknown system 'oracle'; expected one of application, "));
}

TEST(ConfigurationReference, ListsTheClockProfilesOnce) {
  const auto text = print_configuration();
  EXPECT_THAT(text, HasSubstr("\n| `cockroachdb` | 200 ms | 400 ms | "));
  EXPECT_EQ(text.find("KRB_AP_ERR_SKEW"), text.rfind("KRB_AP_ERR_SKEW"));
}

}  // namespace
}  // namespace qw
