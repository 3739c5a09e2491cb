#pragma once

#include <cstdint>
#include <vector>

#include "daemon/core/model/page_layout.hpp"

namespace qw {

/// The consumers beyond `series_limit` that are late or unhealthy. Those that keep up are in neither list.
struct UnexportedConsumers {
  std::vector<Sample> samples;  ///< only the verdict reads them
  PageLayoutPtr layout;
  /// By consumer_key(): those that have such samples, and those for which no memory was left.
  std::vector<std::uint64_t> judged, unjudged;
};

}  // namespace qw
