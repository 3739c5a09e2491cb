#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tests/simulator/checks/exceptions.hpp"
#include "tests/simulator/run.hpp"

namespace qw::sim {

struct Violation {
  int property = 0;  ///< its number in daemon/alerting/health/README.md
  std::string what;  ///< the same for all violations of one kind
  std::string where;
  int at = 0;
};

/// Compares what a person received with the model's truth. It shares no code with the verdict.
class Checker {
 public:
  explicit Checker(const Run& run) : run_(&run) {}
  std::vector<Violation> check(Exceptions allowed);

 private:
  const Run* run_;
  std::optional<Run> alone_;  ///< the same faults with less monitoring, which are simulated at most once
};

/// With all exceptions.
std::vector<Violation> check_run(const Run& run);
/// Removes faults, clusters and daemons for as long as the same kind of violation remains.
Scenario shrink(Scenario scenario, const Violation& violation);

}  // namespace qw::sim
