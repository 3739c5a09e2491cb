#pragma once
#include <memory>
#include <string>
#include <vector>

#include "daemon/alerting/health/explanation.hpp"
#include "daemon/alerting/promql/evaluator.hpp"

namespace qw::rules {

/// The target that the labels name. Its name is empty if they name none.
inline TargetId target_named_by(const Labels& labels) {
  return {.system = std::string(labels.get("system")), .name = std::string(labels.get("target"))};
}

/// What an explanation needs besides the rules and their samples. Nothing in it changes, so a worker may read
/// it.
struct ExplainContext {
  promql::Options options = {};
  promql::Millis now = 0;
  Nanoseconds offset{};               ///< makes wall time of the rules' time line
  std::string target = {};            ///< "name" or "system/name"; empty: all
  std::string consumer = {};          ///< a group or queue; empty: all
  std::vector<RoundPtr> rounds = {};  ///< the last of each target, which has its thresholds
  std::vector<std::shared_ptr<const health::Episodes>> problems = {};  ///< of Verdict::state()

  /// Whether a series or an alert belongs to the requested target and consumer, or to none.
  bool includes(const Labels& labels) const {
    return (target.empty() || health::is_requested(target_named_by(labels), target)) &&
           health::includes_consumer(labels, consumer);
  }
};

}  // namespace qw::rules
