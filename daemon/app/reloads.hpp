#pragma once
#include <cstdint>
#include <functional>
#include <utility>

#include "daemon/core/async/condition_variable.hpp"

namespace qw {

/// Runs reloads one at a time. However many are asked for while one runs, one more follows, since that one
/// sees all that was written before the last request.
class Reloads {
 public:
  using Work = std::function<Task<Result<void>>()>;
  explicit Reloads(Work work) : work_(std::move(work)) {}

  /// For a signal: nobody waits.
  void request();
  /// For an HTTP request: the outcome of a reload that began after the call.
  Task<Result<void>> request_and_wait();
  /// Does the work; runs until it is cancelled.
  Task<void> run();

 private:
  Work work_;
  async::ConditionVariable changed_;  ///< one of the counts
  std::uint64_t wanted_ = 0;
  std::uint64_t done_ = 0;
  bool running_ = false;
  Result<void> last_;
};

}  // namespace qw
