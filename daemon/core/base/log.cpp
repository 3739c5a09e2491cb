#include "daemon/core/base/log.hpp"

#include <poll.h>
#include <signal.h>
#include <spdlog/details/null_mutex.h>
#include <spdlog/logger.h>
#include <spdlog/sinks/base_sink.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <climits>
#include <condition_variable>
#include <deque>
#include <limits>
#include <memory>
#include <mutex>
#include <thread>

#include "daemon/core/base/log_line.hpp"

namespace qw::log {
namespace {

constexpr std::size_t kQueue = 1024;
constexpr auto kStopWithin = std::chrono::seconds(1);
constexpr auto kLookAgain = std::chrono::milliseconds(50);
constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();

// No signal is for the log's thread; above all not SIGPIPE, which a reader that went away would cause.
void block_signals() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
}

// Writes each line to standard error as soon as it comes, on the log's own thread. A reader that does not
// read holds up only this thread, and that only until stop() gives up. The queue holds only lines that wait;
// that of spdlog's asynchronous logger takes 400 bytes for each place from the start.
class StderrSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 public:
  StderrSink() : thread_([this] { write_lines(); }) {}
  ~StderrSink() override { stop(); }
  StderrSink(const StderrSink&) = delete;
  StderrSink& operator=(const StderrSink&) = delete;

  /// Writes what is queued, for kStopWithin at most. Later lines are lost.
  void stop() {
    if (!thread_.joinable()) return;
    {
      const std::lock_guard lock(queue_mutex_);
      give_up_at_ = (std::chrono::steady_clock::now() + kStopWithin).time_since_epoch().count();
    }
    queued_.notify_one();
    thread_.join();
  }
  std::uint64_t lost() const { return lost_; }

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    std::string line(message.payload.data(), message.payload.size());
    line += '\n';
    {
      const std::lock_guard lock(queue_mutex_);
      if (queue_.size() == kQueue) {
        queue_.pop_front();
        ++lost_;
      }
      queue_.push_back(std::move(line));
    }
    queued_.notify_one();
  }
  void flush_() override {}

  void write_lines() {
    block_signals();
    for (;;) {
      std::unique_lock lock(queue_mutex_);
      queued_.wait(lock, [this] { return !queue_.empty() || give_up_at_ != kNever; });
      if (queue_.empty()) return;
      const auto line = std::move(queue_.front());
      queue_.pop_front();
      lock.unlock();
      if (!write_all(line)) ++lost_;
    }
  }

  // Standard error is shared with whoever started us, so it must not be made non-blocking. A pipe that poll()
  // calls writable takes PIPE_BUF bytes without blocking (pipe(7)).
  bool write_all(std::string_view bytes) {
    while (!bytes.empty()) {
      if (!wait_writable()) return false;
      const ssize_t written =
          ::write(STDERR_FILENO, bytes.data(), std::min<std::size_t>(bytes.size(), PIPE_BUF));
      if (written < 0 && errno != EINTR && errno != EAGAIN) return false;
      if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
  }

  bool wait_writable() {
    for (;;) {
      // Once it is time to give up, thousands of lines may still be queued: each gets a look, none a wait.
      const bool last_look = std::chrono::steady_clock::now().time_since_epoch().count() >= give_up_at_;
      pollfd standard_error{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
      if (::poll(&standard_error, 1, last_look ? 0 : static_cast<int>(kLookAgain.count())) > 0) return true;
      if (last_look) return false;
    }
  }

  std::atomic<std::int64_t> give_up_at_ = kNever;  // steady clock, ns
  std::atomic<std::uint64_t> lost_ = 0;
  std::mutex queue_mutex_;
  std::condition_variable queued_;
  std::deque<std::string> queue_;
  std::thread thread_;  // last: it uses all the others
};

struct Running {
  explicit Running(const Options& given) : options(given) {
    // The default handler prints to standard error, and so would block where the sink does not.
    logger.set_error_handler([](const std::string&) {});
  }

  Options options;
  std::shared_ptr<StderrSink> sink = std::make_shared<StderrSink>();
  spdlog::logger logger{"quorumwatch", sink};
};

// A log is the one thing that everybody may reach from everywhere, and from the worker threads too: hence a
// mutex, held only while a pointer is copied.
struct Log {
  std::mutex mutex;
  std::shared_ptr<Running> running;
  std::uint64_t dropped_before = 0;

  std::shared_ptr<Running> current() {
    const std::lock_guard lock(mutex);
    return running;
  }
};

Log& the_log() {
  static Log log;
  return log;
}

}  // namespace

void start(const Options& options) {
  stop();
  auto running = std::make_shared<Running>(options);
  const std::lock_guard lock(the_log().mutex);
  the_log().running = std::move(running);
}

void stop() {
  std::shared_ptr<Running> running;
  {
    const std::lock_guard lock(the_log().mutex);
    running = std::move(the_log().running);
    the_log().running = nullptr;
  }
  if (!running) return;
  running->sink->stop();
  const std::lock_guard lock(the_log().mutex);
  the_log().dropped_before += running->sink->lost();
}

void write(Level level, std::string_view message, std::initializer_list<Field> fields) {
  const auto running = the_log().current();
  if (!running || level < running->options.level) return;
  const auto line =
      make_line(running->options.format, std::chrono::system_clock::now(), level, message, fields);
  running->logger.log(spdlog::level::info, spdlog::string_view_t(line.data(), line.size()));
}

std::uint64_t dropped() {
  const auto running = the_log().current();
  const std::lock_guard lock(the_log().mutex);
  return the_log().dropped_before + (running ? running->sink->lost() : 0);
}

}  // namespace qw::log
