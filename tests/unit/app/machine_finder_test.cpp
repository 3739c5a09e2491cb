#include "daemon/app/machine_finder.hpp"

#include <gmock/gmock.h>

namespace qw {
namespace {

TEST(Machines, ANameBelongsToTheConfiguredHostWithItsAddress) {
  const HostEvidence evidence{
      .configured = {{"10.0.0.1", "db-1"}, {"10.0.0.2", "db-2"}},
      .lookups = {{"db-2.example", {"10.0.0.2"}}, {"all.example", {"10.0.0.1", "10.0.0.2"}}}};
  const auto machines = group_by_machine(evidence, {"db-1", "db-2", "db-2.example", "all.example"});
  EXPECT_THAT(machines.names, testing::ElementsAre(testing::Pair("db-2.example", "db-2")));
  EXPECT_THAT(machines.advice(),
              testing::ElementsAre(testing::HasSubstr("\"db-2.example\" to the entry `db-2`")));
  EXPECT_TRUE(machines.advice("db-1").empty());
}

TEST(Machines, ANameIsPreferredToItsAddress) {
  const HostEvidence evidence{.lookups = {{"db.example", {"10.0.0.1"}}}};
  const auto machines = group_by_machine(evidence, {"10.0.0.1", "10.0.0.2", "db.example"});
  EXPECT_EQ(machines.name_of("10.0.0.1"), "db.example");
  EXPECT_EQ(machines.name_of("10.0.0.2"), "10.0.0.2");
}

}  // namespace
}  // namespace qw
