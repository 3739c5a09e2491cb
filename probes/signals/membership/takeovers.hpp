#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Detects that one member has started a resource that a dead, unfenced node may still be running.
class Takeovers {
 public:
  /// Adds a reading for each of the view's unfenced resources.
  void observe(const ClusterView& view, std::vector<Reading>& out);

 private:
  std::map<std::string, std::string> ran_on_;  ///< the node of each resource
};

}  // namespace qw::signals
