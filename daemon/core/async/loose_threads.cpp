#include "daemon/core/async/loose_threads.hpp"

#include <algorithm>
#include <utility>

namespace qw::async {

void LooseThreads::start(std::function<void()> work) {
  const std::lock_guard lock(mutex_);
  join_done();
  auto& running = threads_.emplace_back();
  running.thread = std::thread([this, &running, work = std::move(work)]() mutable {
    work();
    work = nullptr;
    const std::lock_guard done(mutex_);
    running.done = true;
    gone_.notify_all();
  });
}

bool LooseThreads::ended(Nanoseconds patience) {
  std::unique_lock lock(mutex_);
  const bool all =
      gone_.wait_for(lock, patience, [this] { return std::ranges::all_of(threads_, &Running::done); });
  join_done();
  return all;
}

/// A thread that is done takes no lock any more, and is gone within microseconds.
void LooseThreads::join_done() {
  std::erase_if(threads_, [](Running& running) {
    if (running.done) running.thread.join();
    return running.done;
  });
}

}  // namespace qw::async
