#include "daemon/app/reloads.hpp"

namespace qw {

void Reloads::request() {
  // A request that has not begun yet serves this caller too.
  wanted_ = done_ + (running_ ? 2 : 1);
  changed_.notify_all();
}

Task<Result<void>> Reloads::request_and_wait() {
  request();
  const auto ticket = wanted_;
  while (done_ < ticket) {
    const bool going_on = co_await changed_.wait();
    if (!going_on) co_return fail(ErrorKind::canceled, "stopping");
  }
  co_return last_;
}

Task<void> Reloads::run() {
  while (true) {
    while (done_ >= wanted_) {
      const bool going_on = co_await changed_.wait();
      if (!going_on) co_return;
    }
    running_ = true;
    last_ = co_await work_();
    running_ = false;
    ++done_;
    changed_.notify_all();
  }
}

}  // namespace qw
