#pragma once
#include <span>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// Turns what everybody said in one look into facts. `names` already knows what `said` teaches about
/// addresses. Nobody leads the masters of `several_shards`, so that nothing is said about who does.
void add_facts(std::span<const RedisResponse> said, const RedisNames& names, bool several_shards,
               Facts& into);

extern const MetricFamily kSentinelTilt, kSentinelQuorum, kSentinelQuorumReachable, kSentinelMasterDown;

}  // namespace qw::probes
