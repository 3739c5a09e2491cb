#include "daemon/core/async/delay_meter.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>

namespace qw::async {
namespace {

struct OverloadClock {
  std::size_t waiting = 0;
  SteadyTime since;
  Nanoseconds past{};

  Nanoseconds total() const { return waiting == 0 ? past : past + (SystemClock().steady() - since); }
};
thread_local OverloadClock overload_clock;

}  // namespace

OverloadWait::OverloadWait() {
  if (overload_clock.waiting++ == 0) overload_clock.since = SystemClock().steady();
}

OverloadWait::~OverloadWait() {
  if (overload_clock.waiting == 1) overload_clock.past = overload_clock.total();
  --overload_clock.waiting;
}

struct DelayMeter::State {
  asio::steady_timer timer;
  const Clock* clock;
  Nanoseconds step;
  SteadyTime due = {};
  Nanoseconds past = {};  ///< the lateness of the timers that have fired
  Nanoseconds earlier_overload = overload_clock.total();

  Nanoseconds total() const { return past + std::max<Nanoseconds>(clock->steady() - due, {}); }
};

DelayMeter::DelayMeter(const asio::any_io_executor& executor, const Clock& clock, Nanoseconds step)
    : state_(std::make_shared<State>(
          State{.timer = asio::steady_timer(executor), .clock = &clock, .step = step})) {
  start_timer(state_);
}

DelayMeter::~DelayMeter() = default;

Nanoseconds DelayMeter::total() const {
  return std::max(state_->total(), overload_clock.total() - state_->earlier_overload);
}

void DelayMeter::start_timer(const std::shared_ptr<State>& state) {
  state->due = state->clock->steady() + state->step;
  state->timer.expires_after(state->step);
  // A handler that is already queued still runs after the meter is destroyed.
  state->timer.async_wait([weak = std::weak_ptr(state)](const boost::system::error_code& /*cancelled*/) {
    const auto alive = weak.lock();
    if (!alive) return;
    alive->past = alive->total();
    start_timer(alive);
  });
}

}  // namespace qw::async
