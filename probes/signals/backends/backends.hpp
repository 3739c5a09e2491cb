#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/signals/backends/backend_history.hpp"

namespace qw::signals {

/// The load balancer signal: how many servers of each backend are usable, and how evenly and how well they
/// serve.
class Backends {
 public:
  void begin();
  void observe(const Facts& facts);
  const std::vector<Reading>& readings() const { return readings_; }

 private:
  bool first_look_ = true;
  std::map<std::string, std::map<std::string, BackendHistory>> histories_;  ///< by member and backend
  std::vector<Reading> readings_;
};

}  // namespace qw::signals
