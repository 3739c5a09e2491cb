#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Counts the restarts of each member, including those that no probe round saw as an outage.
class Restarts {
 public:
  /// The first poll of a round.
  void observe(const Facts& facts);
  void report(SteadyTime now, Samples& out);

 private:
  struct Member {
    MemberProcess last;
    SteadyTime last_probed;
    std::vector<std::string> runs;  ///< recent values of MemberProcess::run
    std::uint64_t restarts = 0;
    /// A member that has left has no series, but keeps its count: discovery may drop a crashing Pod.
    bool is_listed = true;
  };
  static bool has_restarted(const Member& member, const MemberProcess& process);

  std::map<std::string, Member> members_;
};

}  // namespace qw::signals
