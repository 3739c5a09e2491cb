#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/round.hpp"
#include "daemon/core/model/tuning.hpp"

/// Which threshold applies where, and which setting it comes from.
namespace qw {

/// Whether a target of this system has the metric that the threshold applies to.
bool threshold_applies(Threshold threshold, std::string_view system);

struct EffectiveThreshold {
  double value = 0;    ///< infinite if it is switched off, or is neither set nor has a default
  std::string origin;  ///< "built-in default", "set in consumers[2]"
};

/// `tuning` may be null. `group` and `topic` are as for Tuning::find().
EffectiveThreshold effective_threshold(const Tuning* tuning, Threshold which, std::string_view group = {},
                                       std::string_view topic = {});

/// One value of a threshold, as a person reads it.
struct ThresholdRow {
  std::string_view key;
  std::string value, origin;
  std::vector<std::string> consumers;  ///< that have this value, in order; empty if the whole target has it
};

struct TargetThresholds {
  std::vector<ThresholdRow> rows;
  /// A sentence for each entry of `consumers` that applies to none of the round's consumers.
  std::vector<std::string> unused_entries;
};

/// A failed round has no consumers, so only the thresholds of the whole target are listed.
TargetThresholds thresholds_in(const Round& round);

}  // namespace qw
