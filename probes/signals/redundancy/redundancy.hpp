#pragma once
#include <map>
#include <memory>
#include <span>
#include <string>

#include "probes/signals/redundancy/readiness.hpp"

namespace qw::signals {

/// Keeps a target's Risks between the rounds that list them, and exports what the loss of each host would do.
class Redundancy {
 public:
  static std::span<const MetricFamily* const> families();

  /// Whether a round that starts now should list the risks.
  bool is_due(SteadyTime now) const { return now >= due_; }
  /// Call it once for each round. The result is null until a round has listed the risks.
  std::shared_ptr<const Risks> observe(const Round& round, const RisksByTarget& stores);
  void report(Samples& out) const;

 private:
  void add_requirements(const Round& round, Risks& into);
  void predict_each_host(const RisksByTarget& stores, Risks& into);

  std::shared_ptr<const Risks> risks_;
  LeaderPositions earlier_;
  std::map<std::string, std::string> weaknesses_;  ///< by host, from the last round without a fault
  SteadyTime due_ = {};
  std::size_t unreachable_ = 0;
  bool listed_last_round_ = false;
};

}  // namespace qw::signals
