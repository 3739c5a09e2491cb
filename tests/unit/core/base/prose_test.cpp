#include "daemon/core/base/prose.hpp"

#include <gmock/gmock.h>

#include <set>

namespace qw {
namespace {

TEST(Prose, ALongTextEndsAfterAWholeWord) {
  EXPECT_EQ(shorten("follow the new one", 18), "follow the new one");
  EXPECT_EQ(shorten("follow the new one now", 19), "follow the new…");
  EXPECT_EQ(shorten("follow the new…", 19), "follow the new…");
  EXPECT_EQ(shorten("a queue_with_a_long_name", 13), "a queue_wi…");
}

TEST(Prose, NumbersInNamesAreOrderedByValue) {
  const std::set<std::string, NumericLess> names{"10.0.0.10:1", "10.0.0.9:10", "10.0.0.9:9",
                                                 "db-10",       "db-2",        "db-02"};
  EXPECT_THAT(names,
              testing::ElementsAre("10.0.0.9:9", "10.0.0.9:10", "10.0.0.10:1", "db-02", "db-2", "db-10"));
}

}  // namespace
}  // namespace qw
