#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Finds servers that keep refusing writes, from the totals that they count.
class Refusals {
 public:
  /// One round. Returns a result for each series of refusals, whose `asked` spans the series. It is limited
  /// unless the server completes no write meanwhile.
  std::vector<ServiceResult> observe(const Facts& facts);

 private:
  /// Readings at which the total of refusals had risen.
  struct Series {
    SteadyTime first, last;
    unsigned rises = 0;

    void add(SteadyTime at);
    bool is_sustained() const;
  };
  struct Counter {
    WriteCounts last;
    Series all = {};
    Series since_completion = {};
  };
  static void update(Counter& counter, const WriteCounts& counts);

  std::map<std::pair<std::string, std::string>, Counter> counters_;  ///< by member and kind of refusal
};

}  // namespace qw::signals
