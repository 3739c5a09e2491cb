#pragma once
#include <span>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_options.hpp"

namespace qw::probes {

/// `into` has the other facts of the poll.
void add_redis_requirements(std::span<const RedisResponse> responses, const RedisOptions& options,
                            Facts& into);

}  // namespace qw::probes
