#pragma once
#include <functional>
#include <optional>

#include "daemon/alerting/evaluation/rule_metrics.hpp"
#include "daemon/alerting/evaluation/state_store.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/async/condition_variable.hpp"
#include "daemon/core/async/worker.hpp"

namespace qw {

/// Keeps the alert state across restarts. A worker reads and writes the file.
class StateKeeper {
 public:
  struct Parts {
    const Clock& clock;
    async::WorkerPool& disk;
    RuleMetrics& metrics;
    std::function<rules::Millis()> now;        ///< on the time line of the rules
    std::function<rules::AlertView()> alerts;  ///< the state to save
  };
  StateKeeper(Parts parts, StateStore store);

  /// The state of the previous run, moved to the current time line. Empty if the file is missing, invalid or
  /// not read within 2 s. Nothing is saved before this call, so that the file is not overwritten unread.
  Task<std::optional<rules::SavedState>> restore();
  /// Requests a save. Requests in quick succession share one.
  void want_save();
  /// Whether a crash would lose too much of the time for which alerts have been pending. `shortest_hold` is
  /// the shortest `for` among them.
  bool is_old(rules::Millis shortest_hold) const;
  /// Saves on request until it is cancelled.
  Task<void> run();
  /// Saves at once. After a failure run() tries again.
  Task<void> save();

 private:
  Parts parts_;
  StateStore store_;
  async::ConditionVariable save_requested_;
  bool save_ = false;
  bool restored_ = false;
  SteadyTime began_;
  SteadyTime saved_;
  SteadyTime failure_logged_;
  SteadyTime keep_file_until_ = SteadyTime::min();  ///< set if the file was not read in time
};

}  // namespace qw
