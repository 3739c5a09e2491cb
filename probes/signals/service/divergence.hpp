#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Finds members that hold different data although they have applied the same log.
class Divergence {
 public:
  /// The first poll of a round.
  void observe(const Facts& facts);
  const std::vector<Reading>& readings() const { return readings_; }

 private:
  /// For each pair of members: rises in a round in which their counters contradict each other, else falls.
  std::map<std::pair<std::string, std::string>, int> evidence_;
  std::vector<Reading> readings_;
};

}  // namespace qw::signals
