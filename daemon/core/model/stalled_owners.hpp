#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/round.hpp"

namespace qw {

/// The consumer instances that own the stalled partitions of one probe round. Client IDs and hosts change
/// with every deployment, so they are not labels. Refers to the round, which must outlive it.
class StalledOwners {
 public:
  explicit StalledOwners(const Round& round);

  /// Each owner has only its stalled partitions. Ordered by the first of them.
  std::span<const PartitionOwner> of(std::string_view group, std::string_view topic) const;

 private:
  std::map<std::pair<std::string_view, std::string_view>, std::vector<PartitionOwner>> owners_;
};

/// "partitions 0, 2 owned by billing-1 on 10.0.0.7", shortened if there are many. Empty without owners.
std::string describe_owners(std::span<const PartitionOwner> owners);

}  // namespace qw
