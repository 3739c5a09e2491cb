#pragma once
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "daemon/alerting/causes/diagnose.hpp"

namespace qw::causes {

/// The failures of a fault begin and end one by one, so the first and the last ones look like smaller faults.
class Settling {
 public:
  /// Removes each new finding that may be the start of a larger fault, or the remainder of a larger cause
  /// that has just ended on its hosts.
  void withhold_unsettled(std::vector<Finding>& findings, SteadyTime now);

 private:
  using Identity = std::tuple<Kind, std::string, std::string, std::string>;
  struct Reported {
    std::set<std::string> hosts;
    std::size_t most_failures = 0;
    SteadyTime ended = SteadyTime::max();
  };
  static Identity identity_of(const Cause& cause);
  bool is_settled(const Finding& finding, SteadyTime now) const;
  void note_reported(const Finding& finding);

  std::map<Identity, SteadyTime> first_found_;  ///< of the latest findings
  std::map<Identity, Reported> reported_;
};

}  // namespace qw::causes
