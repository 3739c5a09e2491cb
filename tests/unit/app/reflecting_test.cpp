#include "daemon/app/reflecting.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(ReflectorTotals, ContinueWhenTheReflectorIsReplaced) {
  const auto totals = add_earlier_totals({.reflected = 1, .refused = {5}, .sessions = 1},
                                         {.reflected = 12, .refused = {2}, .sessions = 4});
  EXPECT_EQ(totals.reflected, 13U);
  EXPECT_EQ(totals.refused[0], 7U);
  EXPECT_EQ(totals.sessions, 1U);
}

}  // namespace
}  // namespace qw
