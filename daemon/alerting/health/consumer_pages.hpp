#pragma once
#include <string>
#include <vector>

#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/alerting/health/episode.hpp"
#include "daemon/alerting/health/survey.hpp"

/// The one rule that decides when a consumer pages (docs/concepts.md#when-a-consumer-pages).
namespace qw::health {

/// Finds the pages about consumers that have stopped or hang, and the warning about one that is not expected
/// to run. `known` are the target's episodes.
void find_consumer_pages(Survey& survey, const ConsumerHistories& histories, const Episodes& known,
                         const Policy& policy);

/// Turns the page about retention into a warning for each consumer that is not in use.
void demote_unused_consumers(Survey& survey, const ConsumerHistories& histories, const Episodes& known);

ConsumersInUse find_consumers_in_use(const Survey& survey, const ConsumerHistories& histories);

/// The sentence about the configuration that makes this problem page sooner, or keeps a scheduled job quiet.
/// It begins with a space, or is empty.
std::string suggest_declaration(const Survey& survey, const Problem& problem);

}  // namespace qw::health
