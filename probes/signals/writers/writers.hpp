#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/writers/positions.hpp"
#include "probes/signals/writers/topology.hpp"

namespace qw::signals {

/// Turns the reports of servers that do not know their role into the claims and positions that the other
/// signals evaluate. State is kept between rounds; no clock, no I/O.
class Writers {
 public:
  void begin();
  /// Adds claims, positions and readings to one poll. Replaces those that a recording already contains.
  void derive(Facts& facts);
  void add_hints(std::vector<Warning>& into) const;

 private:
  /// A server's commits in the previous round.
  struct Commits {
    std::optional<std::uint64_t> acknowledged;  ///< set if commits were waiting for a replica
    std::optional<std::uint64_t> finished;      ///< set if commits were in progress
  };
  void add_claim(const Writer& writer, Facts& into) const;
  void add_hanging_commits(const Writer& writer, Facts& into);

  Topology topology_;
  Positions positions_;
  std::map<std::string, Commits> commits_;
  std::vector<Warning> hints_;
  bool first_poll_ = true;
};

}  // namespace qw::signals
