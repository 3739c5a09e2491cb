#include "daemon/core/async/worker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <condition_variable>
#include <list>
#include <mutex>
#include <set>
#include <thread>
#include <vector>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/error_codes.hpp"

namespace qw::async {
namespace {

thread_local bool is_worker = false;

SteadyTime timer_now() {
  return asio::steady_timer::clock_type::now();
}

[[noreturn]] void throw_cancelled() {
  throw boost::system::system_error(asio::error::operation_aborted);
}

}  // namespace

struct WorkerPool::Impl : std::enable_shared_from_this<Impl> {
  struct Entry {
    std::uint64_t id;
    SteadyTime submitted;
    std::string lane;
    std::function<void()> job;
    bool running = false;
  };

  Impl(unsigned max_threads_, Nanoseconds timeout_)
      : max_threads(std::max(max_threads_, 1U)), timeout(timeout_) {}

  /// Returns the job's ID. Once the pool is being destroyed, the job is dropped.
  std::uint64_t submit(std::function<void()> job, std::string lane) {
    std::unique_lock lock(mutex);
    if (stopping) return 0;
    const auto id = ++last_id;
    entries.push_back({.id = id, .submitted = timer_now(), .lane = std::move(lane), .job = std::move(job)});
    if (threads.size() < max_threads && useful_threads() > threads.size()) start_thread();
    lock.unlock();
    submitted.notify_one();
    return id;
  }

  /// False if the job has started.
  bool withdraw(std::uint64_t id) {
    std::list<Entry> dropped;  // destroyed after the unlock, since its captures may submit jobs
    const std::scoped_lock lock(mutex);
    const auto entry = std::ranges::find(entries, id, &Entry::id);
    if (entry == entries.end() || entry->running) return false;
    dropped.splice(dropped.end(), entries, entry);
    if (entries.empty()) idle.notify_all();
    return true;
  }

  /// How many of the jobs can run at the same time, counted up to max_threads.
  std::size_t useful_threads() const {
    std::set<std::string_view> lanes;
    std::size_t count = 0;
    for (const auto& entry : entries) {
      if ((entry.lane.empty() || lanes.insert(entry.lane).second) && ++count == max_threads) break;
    }
    return count;
  }

  void start_thread() {
    try {
      threads.emplace_back([this] { work(); });
    } catch (const std::system_error&) {
      // At the limit of processes, the threads that exist take the job.
      if (!threads.empty()) return;
      entries.pop_back();
      throw;
    }
  }

  std::list<Entry>::iterator next_entry() {
    return std::ranges::find_if(
        entries, [this](const Entry& entry) { return !entry.running && !busy_lanes.contains(entry.lane); });
  }

  void work() {
    is_worker = true;
    std::unique_lock lock(mutex);
    while (true) {
      auto entry = entries.end();
      submitted.wait(lock, [&] { return (entry = next_entry()) != entries.end() || stopping; });
      if (entry == entries.end()) return;
      entry->running = true;
      if (!entry->lane.empty()) busy_lanes.insert(entry->lane);
      // The wake-up for a later job may have been taken by this thread.
      if (next_entry() != entries.end()) submitted.notify_one();
      lock.unlock();
      std::exchange(entry->job, nullptr)();
      lock.lock();
      busy_lanes.erase(entry->lane);
      entries.erase(entry);
      if (entries.empty()) idle.notify_all();
    }
  }

  const std::size_t max_threads;
  const Nanoseconds timeout;
  std::mutex mutex;
  std::condition_variable submitted, idle;
  std::list<Entry> entries;  ///< queued and running, oldest first
  std::set<std::string_view> busy_lanes;
  std::uint64_t last_id = 0;
  bool stopping = false;
  std::vector<std::thread> threads;
};

WorkerPool::WorkerPool(unsigned max_threads, Nanoseconds timeout)
    : impl_(std::make_shared<Impl>(max_threads, timeout)) {}

WorkerPool::~WorkerPool() {
  {
    const std::scoped_lock lock(impl_->mutex);
    impl_->stopping = true;
  }
  impl_->submitted.notify_all();
  for (auto& thread : impl_->threads) thread.join();
}

void WorkerPool::post(std::function<void()> job, std::string lane) {
  impl_->submit(std::move(job), std::move(lane));
}

std::shared_ptr<const void> WorkerPool::freed_by_worker(std::shared_ptr<const void> object) {
  const auto* const address = object.get();
  return {address, [impl = impl_, object = std::move(object)](const void* /*address*/) mutable {
            if (!is_worker) impl->submit([last = std::move(object)] {}, {});
            object = nullptr;
          }};
}

Nanoseconds WorkerPool::timeout() const {
  return impl_->timeout;
}

Nanoseconds WorkerPool::oldest_wait() const {
  const std::scoped_lock lock(impl_->mutex);
  return impl_->entries.empty() ? Nanoseconds{} : timer_now() - impl_->entries.front().submitted;
}

bool WorkerPool::wait_until_idle(Nanoseconds timeout) const {
  std::unique_lock lock(impl_->mutex);
  return impl_->idle.wait_for(lock, timeout, [this] { return impl_->entries.empty(); });
}

namespace {

/// A job that a coroutine waits for. If the coroutine ends first, a job that is still queued is withdrawn.
class AwaitedJob {
 public:
  AwaitedJob(WorkerPool& pool, const asio::any_io_executor& executor, std::function<void()> job,
             std::string lane)
      : pool_(pool.impl().weak_from_this()), state_(std::make_shared<State>(executor)) {
    auto run_and_notify = [executor, state = state_, job = std::move(job)]() mutable {
      try {
        job();
      } catch (...) {
        state->thrown = std::current_exception();
      }
      job = nullptr;
      state->ended = true;
      // The last reference to the timer must be released on the event loop.
      asio::post(executor, [state = std::move(state)] { state->timer.cancel(); });
    };
    id_ = pool.impl().submit(std::move(run_and_notify), std::move(lane));
  }
  ~AwaitedJob() {
    if (!has_ended()) withdraw();
  }
  AwaitedJob(const AwaitedJob&) = delete;
  AwaitedJob& operator=(const AwaitedJob&) = delete;

  /// Until the job ends, the caller is cancelled or `time` has come.
  auto wait_until(SteadyTime time) {
    state_->timer.expires_at(time);
    return state_->timer.async_wait(asio::as_tuple(asio::use_awaitable));
  }
  bool has_ended() const { return state_->ended; }
  /// False if the job has started.
  bool withdraw() {
    const auto pool = pool_.lock();
    return pool && pool->withdraw(id_);
  }
  void rethrow() const {
    if (state_->thrown) std::rethrow_exception(state_->thrown);
  }

 private:
  struct State {
    explicit State(const asio::any_io_executor& executor) : timer(executor) {}
    asio::steady_timer timer;
    std::exception_ptr thrown;  ///< written before `ended`
    std::atomic<bool> ended = false;
  };
  std::weak_ptr<WorkerPool::Impl> pool_;  ///< the event loop may destroy a coroutine after the pool
  std::shared_ptr<State> state_;
  std::uint64_t id_ = 0;
};

}  // namespace

Task<Result<void>> detail::run(WorkerPool* pool, std::function<void()> job, JobOptions options) {
  if (pool == nullptr) {
    job();
    co_return Result<void>();
  }
  const auto executor = co_await asio::this_coro::executor;
  const auto timeout = std::max(options.timeout.value_or(pool->timeout()), Nanoseconds{});
  AwaitedJob awaited(*pool, executor, std::move(job), std::move(options.lane));
  const auto [woken] = co_await awaited.wait_until(timer_now() + timeout);
  if (awaited.has_ended()) {
    awaited.rethrow();
    co_return Result<void>();
  }
  if (woken) throw_cancelled();
  const auto limit = spoken_duration(seconds(timeout));
  if (awaited.withdraw())
    co_return fail(ErrorKind::timeout,
                   fmt::format("not started within {}, because earlier work has not ended", limit),
                   codes::kOwnShortage);
  co_return fail(ErrorKind::timeout, fmt::format("not finished within {}", limit));
}

Task<void> run_borrowed(WorkerPool* pool, std::function<void()> job, IfCancelled if_cancelled) {
  if (pool == nullptr) {
    job();
    co_return;
  }
  const auto executor = co_await asio::this_coro::executor;
  const auto cancellation = co_await asio::this_coro::cancellation_state;
  const auto is_cancelled = [&] { return cancellation.cancelled() != asio::cancellation_type::none; };
  const bool finishes = if_cancelled == IfCancelled::finish;
  const bool throws = co_await asio::this_coro::throw_if_cancelled();
  // An exception would destroy the data that the job uses.
  co_await asio::this_coro::throw_if_cancelled(false);

  AwaitedJob awaited(*pool, executor, std::move(job), {});
  if (!is_cancelled()) co_await awaited.wait_until(SteadyTime::max());
  if (finishes && !awaited.has_ended()) co_await awaited.wait_until(timer_now() + kFinishGrace);
  const bool dropped = !awaited.has_ended() && awaited.withdraw();
  while (!dropped && !awaited.has_ended()) co_await awaited.wait_until(SteadyTime::max());

  if (dropped || !finishes || !is_cancelled()) co_await asio::this_coro::throw_if_cancelled(throws);
  if (dropped) throw_cancelled();
  awaited.rethrow();
}

}  // namespace qw::async
