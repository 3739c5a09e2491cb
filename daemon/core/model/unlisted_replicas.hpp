#pragma once
#include <cstddef>
#include <set>
#include <string_view>

#include "daemon/core/model/facts.hpp"

namespace qw {

/// The replicas that only their source reports. The views point into the facts.
struct UnlistedReplicas {
  /// The address of each, or its name if the source reports no address.
  std::multiset<std::string_view> addresses;
  /// Up to this many of them are listed members, which the source knows by another name.
  std::size_t unmatched = 0;
};

/// Only a replica that could accept writes beside its leader counts.
UnlistedReplicas find_unlisted_replicas(const Facts& facts);

}  // namespace qw
