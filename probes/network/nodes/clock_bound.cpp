#include "probes/network/nodes/clock_bound.hpp"

namespace qw::probes {

std::optional<Nanoseconds> kernel_bound(const timex& told) {
  constexpr long kNobodys = 16'000'000;  // what the kernel begins with, in us
  if (told.esterror <= 0 || told.esterror >= kNobodys) return std::nullopt;
  return std::chrono::microseconds(told.maxerror);
}

wire::ErrorEstimate own_clock_bound() {
  timex told{};
  const int state = ::adjtimex(&told);
  if (state < 0 || state == TIME_ERROR || (told.status & STA_UNSYNC) != 0) return {};
  return {.synchronised = true, .ptp = false, .bound = kernel_bound(told)};
}

}  // namespace qw::probes
