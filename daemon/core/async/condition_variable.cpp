#include "daemon/core/async/condition_variable.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

namespace qw::async {

void ConditionVariable::notify_all() {
  for (auto* timer : *waiting_) timer->cancel();
}

Task<bool> ConditionVariable::wait_until(SteadyTime time) {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor, time);
  // Removes the timer from the list on every path, so that notify_all() never touches a destroyed one.
  struct Waiting {
    Waiting(std::shared_ptr<Timers> timers, asio::steady_timer* timer)
        : timers(std::move(timers)), timer(timer) {
      this->timers->push_back(timer);
    }
    ~Waiting() { std::erase(*timers, timer); }
    Waiting(const Waiting&) = delete;
    Waiting& operator=(const Waiting&) = delete;
    std::shared_ptr<Timers> timers;
    asio::steady_timer* timer;
  };
  const Waiting waiting(waiting_, &timer);
  co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
  const auto state = co_await asio::this_coro::cancellation_state;
  co_return state.cancelled() == asio::cancellation_type::none;
}

}  // namespace qw::async
