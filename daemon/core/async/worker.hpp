#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "daemon/core/async/task.hpp"

/// Work that blocks, or takes more than a millisecond, runs on a worker thread. README.md has the rules.
namespace qw::async {

class WorkerPool {
 public:
  static constexpr Nanoseconds kDefaultTimeout = std::chrono::minutes(1);

  /// Threads are started when they are first needed. `timeout` applies to jobs that set none.
  explicit WorkerPool(unsigned max_threads, Nanoseconds timeout = kDefaultTimeout);
  /// Waits for all jobs, so check wait_until_idle() first if a job may hang. The event loop must still exist.
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  /// Queues a job that no coroutine waits for. It must not throw. For `lane`, see JobOptions.
  void post(std::function<void()> job, std::string lane = {});
  /// Another owner of `object`. Its last copy leaves the destruction to a worker, and may outlive the pool.
  std::shared_ptr<const void> freed_by_worker(std::shared_ptr<const void> object);

  Nanoseconds timeout() const;
  /// How long ago the oldest job that is queued or running was submitted. Zero if the pool is idle.
  Nanoseconds oldest_wait() const;
  /// Blocks the calling thread. False if jobs remain after `timeout`.
  bool wait_until_idle(Nanoseconds timeout) const;

  struct Impl;
  Impl& impl() { return *impl_; }

 private:
  std::shared_ptr<Impl> impl_;
};

struct JobOptions {
  /// Jobs with the same lane run one at a time, in order, so a file that hangs occupies only one thread.
  std::string lane = {};
  /// Includes the time in the queue. The default is the pool's.
  std::optional<Nanoseconds> timeout = std::nullopt;
};

namespace detail {
template <class T>
struct AsResult {
  using Type = Result<T>;
};
template <class T>
struct AsResult<Result<T>> {
  using Type = Result<T>;
};
template <class Job>
using JobResult = typename AsResult<std::invoke_result_t<Job&>>::Type;

Task<Result<void>> run(WorkerPool* pool, std::function<void()> job, JobOptions options);

template <class R>
Task<R> result_of(Task<Result<void>> job, std::shared_ptr<std::optional<R>> result) {
  auto ended = co_await std::move(job);
  if (!ended) co_return std::unexpected(std::move(ended).error());
  co_return std::move(**result);
}
}  // namespace detail

/// Runs `job` on a worker, or at once in this thread if `pool` is null. Returns its value or its Result, or
/// ErrorKind::timeout, and rethrows its exception. A cancelled caller gets system_error(operation_aborted).
///
/// After a timeout or a cancellation, a queued job never starts, but a running job continues. So `job` must
/// own all that it touches, and the caller must not read what the job writes unless it has ended.
template <class Job>
Task<detail::JobResult<Job>> run(WorkerPool* pool, Job job, JobOptions options = {}) {
  if constexpr (std::is_void_v<std::invoke_result_t<Job&>>) {
    return detail::run(pool, std::move(job), std::move(options));
  } else {
    using R = detail::JobResult<Job>;
    auto result = std::make_shared<std::optional<R>>();
    auto store = [result, job = std::move(job)]() mutable { result->emplace(job()); };
    return detail::result_of<R>(detail::run(pool, std::move(store), std::move(options)), result);
  }
}

enum class IfCancelled : std::uint8_t {
  stop,  ///< a queued job is dropped at once, and the caller ends as any cancelled coroutine does
  /// For the last steps of a probe round, whose responses would be lost on a machine that is short of CPU.
  /// A queued job has kFinishGrace to start. If it does, the cancellation no longer throws in the caller.
  finish,
};
inline constexpr Nanoseconds kFinishGrace = std::chrono::seconds(2);

/// Like run(), for a computation on the caller's own data. The job must not block, because the caller always
/// waits for a job that has started. Its deadline is the caller's: if the job is dropped after a
/// cancellation, this throws system_error(operation_aborted).
Task<void> run_borrowed(WorkerPool* pool, std::function<void()> job,
                        IfCancelled if_cancelled = IfCancelled::stop);

}  // namespace qw::async
