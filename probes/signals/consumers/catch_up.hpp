#pragma once
#include <optional>

namespace qw::signals {

/// Messages a second, averaged over `seconds`.
struct MessageRates {
  double in = 0, out = 0, seconds = 0;
};

/// Seconds until the backlog is consumed. Unset unless it clearly falls, because the result is divided by the
/// difference of two rates that vary with the timing of commits.
inline std::optional<double> time_to_catch_up(double backlog, const MessageRates& rates) {
  constexpr double kLeastSurplus = 1.1;
  // A consumer that is up to date has such a backlog between any two commits.
  const bool is_in_flight = backlog <= rates.in * rates.seconds;
  if (is_in_flight || rates.out <= rates.in * kLeastSurplus) return std::nullopt;
  return backlog / (rates.out - rates.in);
}

}  // namespace qw::signals
