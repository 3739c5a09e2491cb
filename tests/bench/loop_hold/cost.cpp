#include "tests/bench/loop_hold/cost.hpp"

#include <fmt/format.h>
#include <time.h>

#include <algorithm>
#include <map>
#include <string>

namespace qw::test {
namespace {

using namespace std::chrono_literals;

/// What the work below takes on a quiet core of the machine that the limits were measured on.
constexpr Nanoseconds kUsual = 10ms;

/// Texts are written, kept in order and let go, as the daemon does all day.
Nanoseconds work() {
  const auto before = cpu_time();
  std::map<std::string, std::string> texts;
  for (unsigned i = 0; i < 10'000; ++i) {
    const auto mixed = i * 2'654'435'761U;
    texts.emplace(fmt::format("member-{}", mixed), fmt::format("{:.3f}", mixed / 7.0));
  }
  texts.clear();
  return cpu_time() - before;
}

}  // namespace

Nanoseconds cpu_time() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::seconds(now.tv_sec) + Nanoseconds(now.tv_nsec);
}

double slowness() {
  auto least = work();
  for (int i = 0; i < 9; ++i) least = std::min(least, work());
  return std::max(1.0, static_cast<double>(least.count()) / static_cast<double>(kUsual.count()));
}

}  // namespace qw::test
