#include <gtest/gtest.h>

#include "daemon/app/host_aliases.hpp"
#include "daemon/app/stop_report.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

TEST(HostAliases, FindsEveryNameOfAMachine) {
  Tuning tuning;
  tuning.hosts = std::make_shared<const HostNames>(HostNames{{"10.0.0.2", "db-2"}});
  const HostAliases aliases(std::make_shared<const Tuning>(tuning), {{"10.0.0.9"}, "monitor"});
  const HostSet hosts{"", "db-1", "db-1.example", "db-10", "db-2", "10.0.0.9", "localhost"};
  EXPECT_EQ(aliases.find("DB-1", hosts), (HostSet{"db-1", "db-1.example"}));
  EXPECT_EQ(aliases.find("10.0.0.2", hosts), HostSet{"db-2"});
  EXPECT_EQ(aliases.find("monitor", hosts), (HostSet{"10.0.0.9", "localhost"}));
  EXPECT_EQ(aliases.find("10.0.0", hosts), HostSet());
}

TEST(StopReport, RejectsAResponseThatDoesNotSupportItsAnswer) {
  for (const auto* body : {"", "{}", R"({"answer":"yes","hosts":[{"host":"a","known":true}]})",
                           R"({"answer":"yes"})", R"({"answer":"yes","hosts":[{"host":"a"}]})",
                           R"({"answer":"yes","hosts":[{"host":"a","known":true}],"clusters":[{}]})"})
    EXPECT_FALSE(StopReport::parse(body)) << body;
}

}  // namespace
}  // namespace qw
