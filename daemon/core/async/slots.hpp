#pragma once
#include <cstddef>
#include <list>
#include <memory>

#include "daemon/core/async/condition_variable.hpp"

namespace qw::async {

/// So many may do something at a time; who comes first is served first. Shared with the coroutines that wait,
/// which may be torn down with the loop after their owner is gone.
class Slots : public std::enable_shared_from_this<Slots> {
 public:
  explicit Slots(std::size_t count) : free_(count) {}

  /// Gives the slot back when it goes.
  class Held {
   public:
    Held() = default;
    explicit Held(std::shared_ptr<Slots> slots) : slots_(std::move(slots)) {}
    Held(Held&&) noexcept = default;
    Held& operator=(Held&&) = delete;
    Held(const Held&) = delete;
    Held& operator=(const Held&) = delete;
    ~Held() {
      if (slots_) slots_->release();
    }
    explicit operator bool() const { return slots_ != nullptr; }

   private:
    std::shared_ptr<Slots> slots_;
  };

  /// An empty Held when the caller was cancelled while it waited.
  Task<Held> acquire();
  std::size_t in_use() const { return in_use_; }

 private:
  struct Waiter {
    ConditionVariable called;
    bool granted = false;
  };
  void release();

  std::size_t free_;
  std::size_t in_use_ = 0;
  std::list<Waiter*> waiting_;  // each lives in the frame of its coroutine
};

}  // namespace qw::async
