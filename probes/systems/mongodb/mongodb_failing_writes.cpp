#include "probes/systems/mongodb/mongodb_failing_writes.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "probes/common/service/check_result.hpp"

namespace qw::probes {
namespace {

/// Clients back off after an error.
constexpr Nanoseconds kBlockedRetryPause = std::chrono::seconds(30);
/// The jobs that refresh and reap sessions wait for a majority too.
constexpr std::uint64_t kOwnMajorityWriters = 2;

/// An idle primary writes a no-op every 10 s, which is committed within milliseconds.
bool lacks_majority(const wire::mongodb::Hello& hello) {
  constexpr std::uint64_t kLongestCommitSeconds = 15;
  return hello.applied && hello.committed &&
         (hello.applied->timestamp >> 32U) > (hello.committed->timestamp >> 32U) + kLongestCommitSeconds;
}

}  // namespace

void MongoFailingWrites::observe(const MongoReport& report, Facts& into) {
  if (!report.takes_writes()) {
    *this = {};
    return;
  }
  const bool awaits_majority = report.writes.defaults_to_primary && lacks_majority(report.hello);
  is_suspected_ = is_suspected_ || awaits_majority;
  if (!report.activity) return;
  const auto& now = *report.activity;
  if (last_ && now.started < last_->started) *this = {};  // The server has restarted.

  add_queue(report, now, into);
  add_block(report, now, into);
  add_majority_writers(report, now, awaits_majority, into);
  is_suspected_ = awaits_majority || now.is_blocked || now.queued > 1;
  last_ = now;
}

/// If the default is w: 1, hanging commits harm only the clients that request a majority. At other times, a
/// timeout is the application's own.
void MongoFailingWrites::add_majority_writers(const MongoReport& report,
                                              const wire::mongodb::WriteActivity& now, bool awaits_majority,
                                              Facts& into) {
  if (!report.hello.committed) return;
  const auto committed = report.hello.committed->timestamp;
  if (awaits_majority && last_)
    majority_timeouts_ +=
        now.replication_timeouts - std::min(now.replication_timeouts, last_->replication_timeouts);
  into.write_counts.push_back({.member = report.member,
                               .asked = report.activity_times,
                               .essential = true,
                               .what = "writes that request a majority time out",
                               .refused = majority_timeouts_,
                               .completed = committed});
  const bool clients_wait = awaits_majority && now.awaiting_replication > kOwnMajorityWriters;
  into.pending_work.push_back({.member = report.member,
                               .asked = report.activity_times,
                               .essential = true,
                               .what = "writes wait for the majority that they request",
                               .waiting = clients_wait ? now.awaiting_replication : 0,
                               .progress = std::to_string(committed),
                               .may_be_routine = true,
                               .needs_progress = true});
}

void MongoFailingWrites::add_queue(const MongoReport& report, const wire::mongodb::WriteActivity& now,
                                   Facts& into) {
  if (now.queued == 0) started_before_queue_ = now.started;
  // The server's own jobs also queue behind a backup's lock, but they start no write command.
  const auto clients = std::min(now.queued, now.started - started_before_queue_.value_or(0));
  // Writes that exceed their time limit count as finished, but do not advance the oplog.
  const auto progress = report.hello.applied ? report.hello.applied->timestamp : now.documents;
  into.pending_work.push_back({.member = report.member,
                               .asked = report.activity_times,
                               .essential = true,
                               .what = "writes wait for a lock, such as that of fsyncLock",
                               .waiting = clients,
                               .progress = std::to_string(progress),
                               .may_be_routine = true,
                               .needs_progress = true});
}

/// A migration tool blocks its destination for hours, and bypasses the block itself. So the block counts only
/// while write commands change nothing. The server's own jobs change documents too, but only now and then.
void MongoFailingWrites::add_block(const MongoReport& report, const wire::mongodb::WriteActivity& now,
                                   Facts& into) {
  const auto at = report.activity_times.received;
  const bool has_changed = last_ && now.documents != last_->documents;
  const bool is_bypassed = std::exchange(has_changed_documents_, has_changed) && has_changed;
  if (last_ && !has_changed && now.finished > last_->finished) last_refusal_ = at;
  if (!now.is_blocked || is_bypassed) last_refusal_.reset();
  const std::string what = "user writes are blocked by setUserWriteBlockMode";
  into.pending_work.push_back({.member = report.member,
                               .asked = report.activity_times,
                               .what = what,
                               .needs_progress = true,
                               .is_unblocked = !now.is_blocked || is_bypassed});
  if (!last_refusal_ || at - *last_refusal_ > kBlockedRetryPause) return;
  into.service.push_back(
      reported_refusal(report.member, report.activity_times, Operation::write, true, what));
  into.service.back().may_be_routine = true;
  into.service.back().ended_by = what;
}

}  // namespace qw::probes
