#pragma once
#include "daemon/alerting/health/problem.hpp"

namespace qw::health {

/// In seconds. The `for` of the shipped warnings about members, in which a cause can fold them.
inline constexpr double kHoldOfWarnings = 30;

/// The annotation of an alert that ends without evidence, and its value.
inline constexpr std::string_view kResolutionAnnotation = "resolution", kNoRecoverySeen = "no recovery seen";

enum class Topic : std::uint8_t { other, split_brain, clock, latency };

/// What a built-in alert is about.
struct AlertKind {
  std::string_view alert;
  Impact impact = Impact::degraded;  ///< while it is critical
  Topic topic = Topic::other;
};

/// Every page that has no problem code, and every alert that has a topic.
std::span<const AlertKind> alert_kinds();

/// The prefix is reserved for the shipped rules.
inline bool is_built_in(std::string_view alert) {
  return alert.starts_with("Quorumwatch");
}
/// The impact of any alert, including those whose rule compares a measurement with a threshold.
Impact impact_of(std::string_view alert, Severity severity);
Topic topic_of_alert(std::string_view alert);
/// The subject of the journal's condition for an alert about lag, a consumer, a clock or packet loss.
std::string journal_subject(const Labels& labels);
/// Whether the alert reports a past loss, which a repair does not undo.
bool reports_lost_data(std::string_view alert);

}  // namespace qw::health
