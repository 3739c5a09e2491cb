#pragma once
#include <functional>
#include <optional>

#include "daemon/async/condition_variable.hpp"
#include "daemon/async/worker.hpp"
#include "daemon/evaluation/state_store.hpp"
#include "daemon/export/rule_metrics.hpp"
#include "daemon/rules/rule_engine.hpp"

namespace qw {

/// Keeps the state of alerts over restarts: reads what an earlier run left, and saves what changes. Files are
/// read and written by a worker.
class StateKeeper {
 public:
  struct Parts {
    const Clock& clock;
    async::WorkerPool& pool;
    exporting::RuleMetrics& metrics;
    std::function<rules::Millis()> now;        ///< on the time line of the rules
    std::function<rules::AlertView()> alerts;  ///< what is to be saved
  };
  StateKeeper(Parts parts, StateStore store);

  /// What an earlier run left, moved to the present time line; nothing where there is none, or none that is
  /// good. Until it was called nothing is saved, or it would take the place of what is on disk.
  Task<std::optional<rules::SavedState>> restore();
  /// Something has changed. What changes together is saved together.
  void want_save();
  /// Whether what was saved last tells too little of how long alerts have been pending.
  /// `shortest_hold`: the least `for` among them.
  bool is_old(rules::Millis shortest_hold) const;
  /// Saves what changes until it is cancelled.
  Task<void> run();
  /// Saves at once. After a failure run() tries again.
  Task<void> save();
  /// Since when a save is under way; nothing: none is.
  std::optional<SteadyTime> saving_since() const { return saving_; }

 private:
  Parts parts_;
  StateStore store_;
  async::ConditionVariable wanted_;  ///< something is to be saved
  bool save_ = false;
  bool restored_ = false;
  SteadyTime began_;
  SteadyTime saved_;
  SteadyTime failure_logged_;
  std::optional<SteadyTime> saving_;
};

}  // namespace qw
