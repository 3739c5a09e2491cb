#pragma once
#include <span>
#include <string_view>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_names.hpp"

namespace qw::probes {

/// Adds the warnings of one poll. `sentinel_master` is empty if it is not configured.
void add_warnings(std::span<const RedisResponse> responses, const RedisNames& names,
                  std::string_view sentinel_master, bool several_shards, Facts& into);

/// Reports a gap if more Sentinels are running than the `listed` ones.
void warn_of_unlisted_sentinels(std::span<const RedisResponse> responses, std::size_t listed, Facts& into);

}  // namespace qw::probes
