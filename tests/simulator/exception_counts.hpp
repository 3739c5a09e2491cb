#pragma once
#include <map>
#include <string>
#include <vector>

#include "tests/simulator/checks/exceptions.hpp"
#include "tests/simulator/run.hpp"

namespace qw::sim {

/// Checks each run several times, to find out how much the exceptions hide.
class ExceptionCounts {
 public:
  /// The name is that of the run's seed.
  void add(const std::string& name, const Run& run);
  /// The failures that remain, the runs that need each exception, and the rates of failure.
  std::string print() const;

 private:
  std::map<Exception, std::vector<std::string>> needed_by_;
  std::string failures_;
  unsigned runs_ = 0, failed_with_all_ = 0, failed_without_any_ = 0;
};

}  // namespace qw::sim
