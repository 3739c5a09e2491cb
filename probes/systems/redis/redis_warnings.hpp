#pragma once
#include <span>
#include <string_view>

#include "daemon/model/facts.hpp"
#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// Adds what a person should know of one look. `sentinel_master` as configured; empty: it is not.
void add_warnings(std::span<const RedisSaid> said, const RedisNames& names, std::string_view sentinel_master,
                  bool several_shards, Facts& into);

}  // namespace qw::probes
