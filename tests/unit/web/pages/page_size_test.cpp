#include <gtest/gtest.h>

#include "tests/unit/web/pages/large_view.hpp"

namespace qw::status {
namespace {

TEST(PageSize, TwoHundredUnhealthyTargetsMakeASmallPage) {
  const auto page = whole_page(large_view());
  EXPECT_TRUE(page.contains("production-cluster-"));
  EXPECT_LT(page.size(), 100'000U);
}

}  // namespace
}  // namespace qw::status
