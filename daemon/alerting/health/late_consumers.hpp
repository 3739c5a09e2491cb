#pragma once
#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/alerting/health/episode.hpp"
#include "daemon/alerting/health/survey.hpp"

/// The one rule that decides when a consumer is late (docs/consumers.md#the-rule).
namespace qw::health {

/// Finds the consumers that have passed one of their limits (consumer_limits.hpp). `known` are the target's
/// episodes.
void find_late_consumers(Survey& survey, const ConsumerHistories& histories, const Episodes& known);

/// Turns the page about retention into a warning for each consumer that is not in use.
void demote_unused_consumers(Survey& survey, const ConsumerHistories& histories, const Episodes& known);

ConsumersInUse find_consumers_in_use(const Survey& survey, const ConsumerHistories& histories);

}  // namespace qw::health
