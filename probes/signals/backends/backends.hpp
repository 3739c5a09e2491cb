#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/signals/backends/backend_history.hpp"

namespace qw::signals {

/// The load balancer signal: the usable servers of each backend, their balance and their failures.
class Backends {
 public:
  void begin();
  void observe(const Facts& facts);
  const std::vector<Reading>& readings() const { return readings_; }

 private:
  bool first_poll_ = true;
  std::map<std::string, std::map<std::string, BackendHistory>> histories_;  ///< by member and backend
  std::vector<Reading> readings_;
};

}  // namespace qw::signals
