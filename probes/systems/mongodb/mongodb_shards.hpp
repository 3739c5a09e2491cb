#pragma once
#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/net/address.hpp"
#include "probes/systems/mongodb/mongodb_report.hpp"

namespace qw::probes {

/// The members of a sharded cluster's replica sets. mongos lists those that serve clients, and each replica
/// set lists its arbiters and hidden members.
class MongoShards {
 public:
  static constexpr std::size_t kMaxMembers = 256;

  struct Member {
    net::HostPort address;
    std::string set;
  };
  struct Found {
    std::vector<Member> members;
    std::vector<Warning> warnings;
  };

  /// `reports` have their scope set.
  void observe(std::span<const MongoReport> reports);
  Found list() const;

 private:
  wire::mongodb::ShardMap routed_;
  wire::mongodb::ShardMap configured_;
};

}  // namespace qw::probes
