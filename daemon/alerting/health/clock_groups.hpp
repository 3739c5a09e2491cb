#pragma once
#include <span>
#include <string>
#include <string_view>

#include "daemon/alerting/health/survey.hpp"

namespace qw::health {

/// A member's clock, in seconds relative to that of the quorumwatch host.
struct HostClock {
  std::string_view member;
  double offset = 0;
  double bound = 0;
};

/// Which hosts of a target agree on the time, including the daemon's own. An offset alone does not show which
/// of two clocks is wrong, so only a majority names a culprit.
class ClockGroups {
 public:
  ClockGroups(const Survey& survey, std::span<const HostClock> clocks, double tolerance);

  /// Sentences that follow the offset. Empty if one host differs from a majority, which needs no explanation.
  const std::string& text() const { return text_; }
  const std::string& first_step() const { return first_step_; }

 private:
  std::string text_;
  std::string first_step_;
};

}  // namespace qw::health
