#pragma once
#include <map>
#include <span>
#include <string>
#include <utility>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Turns the warnings that hide a part of the target into quorumwatch_target_incomplete.
class Gaps {
 public:
  /// `warnings`: all of the round, from the probe and from the signals.
  void report(std::span<const Warning> warnings, SteadyTime now, Samples& out);

  static std::span<const MetricFamily* const> families();

 private:
  std::map<std::pair<std::string, GapReason>, SteadyTime> last_reported_;  ///< by part and reason
};

}  // namespace qw::signals
