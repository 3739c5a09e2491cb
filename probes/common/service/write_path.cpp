#include "probes/common/service/write_path.hpp"

#include <algorithm>
#include <utility>

namespace qw::probes {
namespace {

/// A server may hold on to a write that is given up, so new writes would pile up behind it.
constexpr Nanoseconds kWriteTimeout = std::chrono::minutes(5);
constexpr Nanoseconds kForwardedWriteTimeout = std::chrono::seconds(4);
/// Servers log each denied request, and often each new connection.
constexpr Nanoseconds kWriteRetryPause = std::chrono::seconds(30);
/// A write that has been outstanding for less than this is neither a success nor a failure.
constexpr Nanoseconds kSlowWrite = std::chrono::seconds(1);
constexpr Nanoseconds kHangingWrite = std::chrono::seconds(3);
constexpr std::size_t kMaxWritesPerRound = 3;

Task<void> store_write_result(Task<CheckResult> write, std::shared_ptr<CheckResult> into) {
  auto result = co_await std::move(write);
  *into = std::move(result);
}

bool needs_setup(const CheckResult& result) {
  return result.gap == GapReason::permission || result.gap == GapReason::missing ||
         result.gap == GapReason::unsupported;
}

/// Whether a second write shows that the first one hangs for a reason that does not affect clients.
bool refutes_outage(const CheckResult& result) {
  if (result.outcome == ServiceOutcome::succeeded) return true;
  return result.gap != GapReason::none && result.gap != GapReason::limit && !result.of_connection;
}

}  // namespace

Task<std::optional<WritePath::Report>> WritePath::run(Destination to, const WriteCheck::Connect& connect,
                                                      SteadyTime until) {
  to_ = std::move(to);
  if (session_ && std::ranges::count(to_.members, session_->member) == 0) disconnect();

  auto report = collect();
  if (setup_problem_ && clock_->steady() - setup_problem_->times.received < kWriteRetryPause)
    co_return setup_problem_;
  setup_problem_.reset();
  if (session_ && session_->job) co_return co_await confirm_hang(connect, until);

  const auto attempts = std::clamp<std::size_t>(to_.members.size(), 2, kMaxWritesPerRound);
  for (std::size_t attempt = 0; attempt < attempts; ++attempt) {
    if (!session_) session_ = open(connect);
    co_await write(*session_, until);
    auto ended = collect();
    // Neither an outstanding write nor a skipped one hides the result before it.
    if (!ended) co_return report ? report : report_hang();
    if (!report || setup_problem_ || ended->result.outcome != ServiceOutcome::skipped)
      report = std::move(ended);
    if (session_ || setup_problem_) break;
  }
  co_return report;
}

void WritePath::disconnect() {
  session_.reset();
  confirmation_.reset();
}

/// Members take turns.
std::unique_ptr<WritePath::Session> WritePath::open(const WriteCheck::Connect& connect) {
  auto next = std::ranges::find(to_.members, last_member_);
  if (next != to_.members.end()) ++next;
  last_member_ = next != to_.members.end() ? *next : to_.members.front();

  auto session = std::make_unique<Session>();
  session->member = last_member_;
  session->write = connect(last_member_);
  session->opened = clock_->steady();
  return session;
}

Task<void> WritePath::write(Session& session, SteadyTime until) {
  const auto deadline = clock_->steady() + (to_.forwards ? kForwardedWriteTimeout : kWriteTimeout);
  auto task = store_write_result(session.write(deadline), session.result);
  return session.job.emplace(executor_, *clock_, "write check", std::move(task)).wait(until);
}

/// The first write stays outstanding, because a server with a frozen disk may not even accept a login.
Task<std::optional<WritePath::Report>> WritePath::confirm_hang(const WriteCheck::Connect& connect,
                                                               SteadyTime until) {
  auto hang = report_hang();
  const auto now = clock_->steady();
  const bool is_due = hang && now - hang->times.sent >= kHangingWrite && now >= next_confirmation_;
  if (!is_due || to_.forwards || confirmation_ || !session_->has_worked) co_return hang;

  confirmation_ = open(connect);
  co_await write(*confirmation_, until);
  auto ended = collect();
  co_return ended ? ended : hang;
}

/// Takes the result of a write that has ended, and closes the connection if another one may do better.
std::optional<WritePath::Report> WritePath::collect() {
  if (confirmation_ && confirmation_->job && confirmation_->job->has_ended()) {
    if (refutes_outage(*confirmation_->result)) {
      std::swap(session_, confirmation_);
    } else {
      next_confirmation_ = clock_->steady() + kWriteRetryPause;
    }
    confirmation_.reset();
  }
  if (!session_ || !session_->job || !session_->job->has_ended()) return std::nullopt;

  Report report{session_->member, session_->job->times(), *session_->result};
  session_->job.reset();
  confirmation_.reset();
  if (report.result.outcome == ServiceOutcome::succeeded) {
    session_->has_worked = true;
    return report;
  }

  // A used connection may predate a change of the account, so it proves nothing about the setup.
  if (needs_setup(report.result) && !session_->has_worked) setup_problem_ = report;
  const bool is_new = !session_->has_worked && clock_->steady() - session_->opened < kWriteRetryPause;
  if (!is_new || setup_problem_ || to_.members.size() > 1) session_.reset();
  return report;
}

std::optional<WritePath::Report> WritePath::report_hang() const {
  const auto times = session_->job ? session_->job->times() : RequestTimes();
  if (times.received - times.sent < kSlowWrite) return std::nullopt;
  return Report{session_->member, times, CheckResult::unavailable("the write check gets no response")};
}

}  // namespace qw::probes
