#pragma once
#include <atomic>
#include <condition_variable>
#include <exception>
#include <mutex>
#include <thread>
#include <vector>

#include "daemon/history/replay/fired.hpp"
#include "daemon/history/replay/rule_player.hpp"

namespace qw::replay {

/// A RulePlayer on a thread of its own, so that signals and several sets of rules play at the same time.
class RuleThread {
 public:
  RuleThread(std::vector<rules::RuleGroup> groups, const rules::GroupSettings& settings,
             const Focus* focus = nullptr, OnAlerts on_alerts = {});
  ~RuleThread();  ///< gives up what has not been played
  RuleThread(const RuleThread&) = delete;
  RuleThread& operator=(const RuleThread&) = delete;

  /// In order of time. Waits while the rules are too far behind.
  void observe(RoundPtr round);
  void observe_restart() { observe(nullptr); }
  /// What fired, once all has been played.
  std::vector<Fired> finish();
  /// Call these after finish().
  std::vector<journal::Event> take_changes() { return player_.take_changes(); }
  std::vector<journal::Event> take_causes() { return player_.take_causes(); }
  FailedRules take_failed_rules() { return player_.take_failed_rules(); }
  /// An estimate of the memory that the rules have needed so far.
  std::size_t bytes() const { return bytes_; }

 private:
  void run();
  void hand_over();
  void wait_until_played();

  RulePlayer player_;
  FiredBook book_;
  std::vector<RoundPtr> next_;  ///< not handed over yet; null stands for a restart
  std::size_t next_bytes_ = 0;
  std::atomic<std::size_t> bytes_ = 0;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<RoundPtr> handed_;  ///< empty: the thread waits for more, or plays the last ones
  bool playing_ = false;
  bool ends_ = false;
  std::exception_ptr failure_;  ///< not null: the thread has ended
  std::thread thread_;
};

}  // namespace qw::replay
