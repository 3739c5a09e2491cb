#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// The lag of each member's worst replica shard. It keeps a primary's past positions only while a replica has
/// not reached them, so the lag in seconds is a lower bound that is up to one poll too low.
class ShardLag {
 public:
  struct Worst {
    Nanoseconds age{};
    std::uint64_t entries = 0;
  };

  void begin();
  void observe(const Facts& facts);
  /// By member, for those that reported in this round.
  const std::map<std::string, Worst>& worst() const { return worst_; }

 private:
  struct Point {
    SteadyTime at;
    std::uint64_t position;
  };
  struct Member {
    std::map<std::string, std::vector<Point>> unreached;  ///< by shard, oldest first
    Worst worst;
  };
  static void update(Member& member, const ShardReplicas& fact);

  std::map<std::string, Member> members_;
  std::map<std::string, Worst> worst_;
};

}  // namespace qw::signals
