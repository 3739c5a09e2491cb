#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Finds work that waits inside a server while none of it completes.
class Stalls {
 public:
  /// One round. Returns a result for each stall, whose `asked.sent` is when progress was last observed.
  std::vector<ServiceResult> observe(const Facts& facts);

 private:
  struct Wait {
    std::string progress;
    SteadyTime since;
    std::optional<SteadyTime> kept_until;  ///< even if nothing waits
    bool has_paused = false;               ///< nothing waited in the last round
  };
  std::map<std::pair<std::string, std::string>, Wait> waits_;  ///< by member and kind of work
  SteadyTime latest_;
};

}  // namespace qw::signals
