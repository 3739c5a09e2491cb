#include "daemon/core/async/slots.hpp"

namespace qw::async {

Task<Slots::Held> Slots::acquire() {
  auto self = shared_from_this();
  if (free_ > 0) {
    --free_;
    ++in_use_;
    co_return Held(self);
  }
  Waiter waiter;
  /// Takes the waiter off the list however its frame ends; a slot that was granted in the same instant is
  /// passed on.
  struct Queued {
    Queued(std::shared_ptr<Slots> slots_, Waiter& waiter_) : slots(std::move(slots_)), waiter(waiter_) {
      slots->waiting_.push_back(&waiter);
    }
    Queued(const Queued&) = delete;
    Queued& operator=(const Queued&) = delete;
    ~Queued() {
      if (waiter.granted && !taken) slots->release();
      if (!waiter.granted) slots->waiting_.remove(&waiter);
    }
    std::shared_ptr<Slots> slots;
    Waiter& waiter;
    bool taken = false;
  } queued(self, waiter);
  co_await waiter.called.wait();
  if (!waiter.granted) co_return Held();
  queued.taken = true;
  co_return Held(self);
}

void Slots::release() {
  if (waiting_.empty()) {
    ++free_;
    --in_use_;
    return;
  }
  // The slot passes to the first in the queue without being free in between, so that nobody overtakes.
  Waiter* next = waiting_.front();
  waiting_.pop_front();
  next->granted = true;
  next->called.notify_all();
}

}  // namespace qw::async
