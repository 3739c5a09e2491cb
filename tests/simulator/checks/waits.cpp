#include "tests/simulator/checks/waits.hpp"

#include <ranges>

#include "tests/simulator/checks/expectations.hpp"

namespace qw::sim {

bool has_lasted(std::span<const Observed> history, int wait) {
  int failing = 0, healthy = 0;
  for (const auto second : std::views::reverse(history)) {
    if (healthy == 0 && failing >= wait) return true;
    failing += second == Observed::failing ? 1 : 0;
    healthy += second == Observed::healthy ? 1 : 0;
    if (failing >= wait + kIntermittentMargin && 10 * failing > failing + healthy) return true;
  }
  return healthy == 0 && failing >= wait;
}

}  // namespace qw::sim
