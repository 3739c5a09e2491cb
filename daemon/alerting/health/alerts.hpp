#pragma once
#include "daemon/alerting/health/problem.hpp"

namespace qw::health {

/// In seconds. The `hold` of the warnings about members, in which a cause can fold them.
inline constexpr double kHoldOfWarnings = 30;

/// The annotation of an alert that ends without evidence, and its value.
inline constexpr std::string_view kResolutionAnnotation = "resolution", kNoRecoverySeen = "no recovery seen";

/// The impact of any alert, including those whose rule compares a measurement with a threshold.
Impact impact_of(std::string_view alert, Severity severity);
/// The subject of the journal's condition for an alert about lag, a consumer, a clock or packet loss.
std::string journal_subject(const Labels& labels);

}  // namespace qw::health
