#pragma once
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <vector>

#include "daemon/core/async/task.hpp"

namespace qw::async {

/// Lets coroutines wait for a change, as std::condition_variable does for threads. A notification without a
/// waiter is lost, so check the condition before waiting. On one thread, nothing can happen in between.
class ConditionVariable {
 public:
  /// Wakes all waiters.
  void notify_all();
  /// Until notify_all() or until that time; false when the caller was cancelled.
  Task<bool> wait_until(SteadyTime time);
  Task<bool> wait() { return wait_until(SteadyTime::max()); }

 private:
  using Timers = std::vector<asio::steady_timer*>;
  std::shared_ptr<Timers> waiting_ =
      std::make_shared<Timers>();  ///< shared with waiters that outlive this object
};

}  // namespace qw::async
