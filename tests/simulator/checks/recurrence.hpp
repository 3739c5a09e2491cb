#pragma once
#include "tests/simulator/checks/audit.hpp"

/// daemon/alerting/health/README.md: the rule for problems that come and go.
namespace qw::sim {

/// The third occurrence of at least 15 s within 15 minutes raises a warning, without the usual wait.
inline constexpr int kOccurrences = 3, kShortestOccurrence = 15, kRecurrencePeriod = 900;
/// The rules of the warnings about members wait this long in any case.
inline constexpr int kRuleWait = 30;
/// For which such a warning stays, and so does an alert that has returned within those 15 minutes.
inline constexpr int kQuietPeriod = 300;

/// Whether the probes can have seen the third occurrence of the warning's problem by this time.
bool may_have_recurred(const Audit& audit, const Notice& notice, int at);
/// Whether the alert may stay for the quiet period after its last occurrence.
bool may_be_held(const Audit& audit, const Notice& notice);

}  // namespace qw::sim
