#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Which members answer the probe, and why the others do not.
class Reachability {
 public:
  /// One round, by the facts of its request to all members. Follow-up requests have too little time to prove
  /// that a member is down.
  void observe(const Facts& facts, SteadyTime now);
  /// Writes the members of the round that was observed since the last report; returns the number of samples.
  std::size_t report(Samples& out);

  static std::span<const MetricFamily* const> families();

 private:
  struct Member {
    SteadyTime last_probed;
    bool probed = false;  ///< since the last report
    bool up = false;
    std::uint64_t probes = 0;
    std::map<ErrorKind, std::uint64_t> failures;
    std::uint64_t overdue = 0;  ///< rounds in which it responded from a Pod that should have terminated
  };
  /// The first result of a round counts.
  void note(const std::string& member, const Error* failure, SteadyTime now);

  std::map<std::string, Member> members_;
};

}  // namespace qw::signals
