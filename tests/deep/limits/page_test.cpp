// What the page costs that people open when much is wrong.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/bench/loop_hold/cost.hpp"
#include "tests/unit/web/pages/large_view.hpp"

namespace qw::status {
namespace {

using namespace std::chrono_literals;

TEST(PageCost, TwoHundredTargetsInTrouble) {
  const auto view = large_view();
  std::string page;
  auto least = Nanoseconds::max();
  for (int i = 0; i < 5; ++i) {
    const auto before = test::cpu_time();
    page = whole_page(view);
    least = std::min(least, test::cpu_time() - before);
  }
  RecordProperty("bytes", static_cast<int>(page.size()));
  RecordProperty("cpu_us", static_cast<int>(least / 1us));
  if (test::kOptimised) EXPECT_LT(least, 50ms * test::slowness());
  fmt::print("{} bytes, {} us of CPU\n", page.size(), least / 1us);
}

}  // namespace
}  // namespace qw::status
