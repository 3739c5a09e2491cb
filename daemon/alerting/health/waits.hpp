#pragma once
#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/policy.hpp"
#include "daemon/alerting/health/survey.hpp"

namespace qw::health {

/// In seconds. It leaves time for the alert about the daemon's own blindness.
inline constexpr double kWaitWhenBlind = 60;

struct WaitContext {
  Survey* survey = nullptr;  ///< null for the causes
  double interval = 0;       ///< seconds since the previous round
  double watched = 0;        ///< seconds since the first round
};

/// Sets how long each problem must last until it is reported, and why. Only excuses.hpp shortens a wait
/// later. `problems` are in the order of the finders, and their blindness is already judged.
void set_waits(Problems& problems, const WaitContext& context, const Policy& policy);

}  // namespace qw::health
