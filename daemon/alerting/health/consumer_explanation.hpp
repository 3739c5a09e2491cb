#pragma once
#include <string>
#include <string_view>

#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/alerting/health/policy.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::health {

/// For `quorumwatch explain`: the lag and the settings of a group or queue, and what would make it warn or
/// page, in one paragraph for each of its topics. Empty if the round has no consumer of that name.
std::string explain_consumer(const Round& round, const ConsumerHistories& histories, const Policy& policy,
                             std::string_view consumer);

}  // namespace qw::health
