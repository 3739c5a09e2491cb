#pragma once
#include <map>
#include <string>
#include <tuple>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// How close each member is to its hard limits. Some limits are read only every few minutes, so a value is
/// kept in between.
class Limits {
 public:
  /// The first poll of a round.
  void observe(const Facts& facts);
  void report(SteadyTime now);
  void add_readings(std::vector<Reading>& into) const;

 private:
  struct Remaining {
    double ratio = 1;
    std::string detail;
    std::optional<SteadyTime> read;  ///< unset until the end of the round that read it
  };
  /// By member, resource and file system.
  std::map<std::tuple<std::string, std::string, std::string>, Remaining> remaining_;
};

}  // namespace qw::signals
