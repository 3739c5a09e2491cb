#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/signals/names/name_history.hpp"

namespace qw::signals {

/// The DNS signal: which names do not resolve, which servers return stale answers, and for how long.
class Names {
 public:
  void begin();
  void observe(const Facts& facts);
  void report(SteadyTime now);
  /// The results of the last report().
  const std::vector<Reading>& readings() const { return readings_; }
  const std::vector<Warning>& hints() const { return hints_; }

 private:
  std::vector<WatchedName> names_;
  std::map<std::string, std::vector<NameAnswer>> answers_;  ///< by name
  std::map<std::string, NameHistory> histories_;
  std::vector<Reading> readings_;
  std::vector<Warning> hints_;
};

}  // namespace qw::signals
