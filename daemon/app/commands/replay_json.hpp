#pragma once
#include <iosfwd>
#include <map>
#include <optional>
#include <vector>

#include "daemon/core/model/alert.hpp"

namespace qw {

/// The output of `replay --output=json`: one line for each period in which an alert fired.
class ReplayedAlerts {
 public:
  /// All alerts as of one evaluation, in order of time.
  void observe(const std::vector<AlertPtr>& alerts, WallTime at);
  void print(std::ostream& out) const;

 private:
  struct Period {
    AlertPtr alert;  ///< as it was when it started to fire
    std::optional<WallTime> end;
  };
  std::vector<Period> periods_;
  std::map<Labels, std::size_t> firing_;  ///< indices of the open periods
};

}  // namespace qw
