#pragma once
#include <span>
#include <string>

#include "daemon/core/model/metric.hpp"

namespace qw {

/// The leader of each shard, partition and lock in one round, the unhealthy ones first. Empty if there are
/// none.
std::string print_scopes(std::span<const Sample> samples, bool color);

}  // namespace qw
