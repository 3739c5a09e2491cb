#pragma once
#include <atomic>
#include <cassert>
#include <thread>

namespace qw {

/// Asserts that an object is used by one thread only. The first check selects the thread. Builds with NDEBUG
/// check nothing.
class ThreadOwner {
 public:
  void check() const { assert(is_current() && "this object belongs to another thread"); }
  /// Lets the next check select the thread again.
  void release() { owner_ = std::thread::id(); }

 private:
  bool is_current() const {
    auto owner = std::thread::id();
    const auto current = std::this_thread::get_id();
    return owner_.compare_exchange_strong(owner, current) || owner == current;
  }

  mutable std::atomic<std::thread::id> owner_;
};

}  // namespace qw
