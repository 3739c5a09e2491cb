#pragma once
#include <map>
#include <string>
#include <tuple>

#include "daemon/alerting/health/excuses.hpp"

namespace qw::health {

/// Decides whether the alert of a reported problem fires. A warning about a member is folded while a cause
/// explains it, and fires once it has not been folded for the `hold` of its code. Unlike an excuse, a fold
/// does not pause the problem's wait. Neither ends an alert that fires.
class Folds {
 public:
  /// Call both after advance(), in this order.
  void note_causes(const Episodes& episodes, const Policy& policy, SteadyTime now);
  void advance_alerts(Episodes& episodes, const Diagnosis& diagnosis, const Policy& policy,
                      double elapsed) const;

 private:
  bool is_folded(const Problem& problem, const Episodes& own, const Diagnosis& diagnosis,
                 const Policy& policy) const;
  bool is_reported(const Sample* symptom) const;

  /// When each cause was last reported, by its kind, its host, and its peer or the target of its process.
  std::map<std::tuple<std::string, std::string, std::string>, SteadyTime> reported_;
};

}  // namespace qw::health
