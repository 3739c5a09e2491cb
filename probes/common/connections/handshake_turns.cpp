#include "probes/common/connections/handshake_turns.hpp"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <mutex>
#include <optional>
#include <utility>

#include "daemon/core/async/delay_meter.hpp"
#include "daemon/core/async/loose_threads.hpp"
#include "daemon/core/async/slots.hpp"
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/log.hpp"

namespace qw::probes {
namespace {

// More servers than this that make us hash without end, in one target, are no accident.
constexpr int kMostAbandoned = 8;
constexpr int kLowPriority = 10;

async::LooseThreads& threads() {
  static auto& all = async::LooseThreads::make();
  return all;
}

/// By lane, including the turns that were abandoned.
std::array<std::atomic<std::size_t>, 2> lane_threads;

bool has_free_thread(HandshakeTurns::Lane lane) {
  return lane_threads.at(std::to_underlying(lane)) < HandshakeTurns::kThreadsPerLane;
}

async::Slots& queue_of(HandshakeTurns::Lane lane) {
  thread_local const std::array kQueues{std::make_shared<async::Slots>(1), std::make_shared<async::Slots>(1)};
  return *kQueues.at(std::to_underlying(lane));
}

/// The head of the queue polls, because an abandoned turn has no event loop to notify. It keeps its `place`
/// until it has started its thread.
Task<Result<void>> wait_for_thread(HandshakeTurns::Lane lane, std::optional<async::Slots::Held>& place) {
  constexpr Nanoseconds kPollInterval = std::chrono::milliseconds(5);
  std::optional<async::OverloadWait> overload;
  if (lane == HandshakeTurns::Lane::healthy) overload.emplace();
  auto head = co_await queue_of(lane).acquire();
  bool is_waiting = static_cast<bool>(head);
  while (is_waiting && !has_free_thread(lane))
    is_waiting = co_await async::sleep_until(SystemClock().steady() + kPollInterval);
  if (!is_waiting) co_return fail(ErrorKind::canceled, "canceled");
  place.emplace(std::move(head));
  co_return Result<void>();
}

Error no_thread_in_time(HandshakeTurns::Lane lane) {
  if (lane == HandshakeTurns::Lane::hanging)
    return {ErrorKind::timeout,
            "the last request timed out, and the next login is waiting behind those of other unresponsive "
            "servers"};
  thread_local SteadyTime quiet_until;
  if (const auto now = SystemClock().steady(); now >= quiet_until) {
    quiet_until = now + std::chrono::minutes(1);
    log::warning("the daemon cannot keep up with its logins, so some probes are delayed");
  }
  return {ErrorKind::timeout, "quorumwatch has too many logins in progress", codes::kOwnShortage};
}

}  // namespace

struct HandshakeTurns::Count {
  std::atomic<int> abandoned = 0;
};

/// What the thread shares with whoever waits for it. The timer, and the loop that it belongs to, may be gone
/// long before the thread is done.
class HandshakeTurns::Turn {
 public:
  Turn(std::shared_ptr<Count> count, asio::steady_timer& ended) : count_(std::move(count)), ended_(&ended) {}

  /// On the thread, before and after its work.
  void begin() {
    const std::lock_guard lock(mutex_);
    thread_ = static_cast<pid_t>(::syscall(SYS_gettid));
    if (ended_ == nullptr) yield_to_others();
  }
  static void end(const std::shared_ptr<Turn>& self) {
    const std::lock_guard lock(self->mutex_);
    self->over_ = true;
    if (self->ended_ == nullptr) {
      --self->count_->abandoned;
      return;
    }
    // As long as somebody waits there is a loop to post to.
    asio::post(self->ended_->get_executor(), [self] {
      if (self->ended_ != nullptr) self->ended_->cancel();
    });
  }

  /// On the loop. Whether the turn is over; if not, it goes on and nobody waits for it.
  bool leave() {
    const std::lock_guard lock(mutex_);
    ended_ = nullptr;
    if (over_) return true;
    ++count_->abandoned;
    if (thread_ != 0) yield_to_others();
    return false;
  }

 private:
  void yield_to_others() const { ::setpriority(PRIO_PROCESS, static_cast<id_t>(thread_), kLowPriority); }

  std::shared_ptr<Count> count_;
  std::mutex mutex_;
  asio::steady_timer* ended_;  // null: nobody waits any more; changed by the loop alone
  pid_t thread_ = 0;           // 0: it has not begun
  bool over_ = false;
};

HandshakeTurns::HandshakeTurns() : count_(std::make_shared<Count>()) {}
HandshakeTurns::~HandshakeTurns() = default;

Task<Result<void>> HandshakeTurns::run(std::function<void()> work, Lane lane, SteadyTime start_by) {
  if (count_->abandoned >= kMostAbandoned) {
    co_return fail(ErrorKind::rejected,
                   "too many servers require more password hashing than fits in the login timeout");
  }
  if (count_->abandoned > 0) lane = Lane::hanging;
  std::optional<async::Slots::Held> place;
  if (!has_free_thread(lane) || queue_of(lane).in_use() > 0) {
    const auto admitted = co_await async::with_deadline(wait_for_thread(lane, place), start_by);
    if (!place)
      co_return admitted.error().kind() == ErrorKind::timeout ? std::unexpected(no_thread_in_time(lane))
                                                              : admitted;
  }
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer ended(executor, asio::steady_timer::time_point::max());
  const auto turn = std::make_shared<Turn>(count_, ended);
  /// Leaves the turn to itself, whichever way this goes.
  struct Waiting {
    explicit Waiting(std::shared_ptr<Turn> its) : turn(std::move(its)) {}
    Waiting(const Waiting&) = delete;
    Waiting& operator=(const Waiting&) = delete;
    ~Waiting() {
      if (turn) turn->leave();
    }
    std::shared_ptr<Turn> turn;
  } waiting(turn);
  auto* const running = &lane_threads.at(std::to_underlying(lane));
  ++*running;
  place.reset();
  threads().start([turn, running, work = std::move(work)]() mutable {
    turn->begin();
    work();
    work = nullptr;  // what it owns is used by the one who waits from now on
    --*running;
    Turn::end(turn);
  });
  co_await ended.async_wait(asio::as_tuple(asio::use_awaitable));
  waiting.turn = nullptr;
  if (!turn->leave()) throw boost::system::system_error(asio::error::operation_aborted);
  co_return Result<void>();
}

bool wait_for_handshake_turns(Nanoseconds patience) {
  return threads().ended(patience);
}

}  // namespace qw::probes
