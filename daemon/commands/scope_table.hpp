#pragma once
#include <span>
#include <string>

#include "daemon/model/metric.hpp"

namespace qw {

/// Who leads each shard, partition and lock of one round, those in trouble first; empty where it has none.
std::string print_scopes(std::span<const Sample> samples, bool color);

}  // namespace qw
