#pragma once
#include <functional>
#include <optional>

#include "tests/simulator/checks/audit.hpp"

namespace qw::sim {

/// What justifies a warning, according to docs/alerts.md.
struct WarningReason {
  std::function<bool(int)> is_present;  ///< in this second, as far as the sender can tell
  int onset = 0;                        ///< until an occurrence reaches its threshold
  int wait = 0;                         ///< after the onset
  int window = 0;                       ///< for how long the alert's measurement includes a past second
  bool is_event = false;                ///< the warning reports past events, and stays for its window
  bool is_of_verdict = true;            ///< otherwise a plain rule decides it
};

/// Nothing if no fault of the model justifies this warning. The reason refers to both arguments.
std::optional<WarningReason> reason_for_warning(const Audit& audit, const Notice& notice);

}  // namespace qw::sim
