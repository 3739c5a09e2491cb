#include "probes/common/service/write_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>

#include "daemon/core/model/warnings.hpp"
#include "probes/signals/service/agreed_leader.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kWriteTimeout = std::chrono::minutes(5);
/// The next member gets its turn in the next round.
constexpr Nanoseconds kCoordinatorTimeout = std::chrono::seconds(4);
/// Servers log each denied request.
constexpr Nanoseconds kSetupRetry = std::chrono::seconds(30);
/// A write that has been outstanding for less than this is neither a success nor a failure.
constexpr Nanoseconds kSlowWrite = std::chrono::seconds(1);

Task<Result<bool>> join_write(async::TaskGroup* tasks) {
  co_await tasks->join();
  co_return true;
}

}  // namespace

bool write_check_field(config::Fields& fields, std::string_view write,
                       const std::function<void(config::Fields&)>& keys) {
  const auto doc = fmt::format("Verifies writes by {} in each probe round.", write);
  return fields.optional_object("write_check", doc, [&keys](config::Fields& inner) {
    if (keys) keys(inner);
  });
}

struct WriteCheck::Job {
  RequestTimes times;
  std::optional<CheckResult> result;
  std::optional<std::string> bug;
  std::unique_ptr<async::TaskGroup> tasks;
};

WriteCheck::WriteCheck(const ProbeContext& context, bool enabled, Path path)
    : executor_(context.net.executor()), clock_(&context.clock), enabled_(enabled), path_(path) {}

std::shared_ptr<WriteCheck> WriteCheck::make(const ProbeContext& context, bool enabled, Path path) {
  return context.memory.keep<WriteCheck>(enabled ? "enabled" : "", context, enabled, path);
}

WriteCheck::~WriteCheck() {
  for (const auto& [member, job] : jobs_) job->tasks->cancel();
}

Task<void> WriteCheck::complete(std::shared_ptr<Job> job, Task<CheckResult> write, const Clock* clock) {
  auto result = co_await std::move(write);
  job->result = std::move(result);
  job->times.received = clock->steady();
}

std::shared_ptr<WriteCheck::Job> WriteCheck::start(const std::string& member, const Write& write) const {
  auto job = std::make_shared<Job>();
  job->times.sent = clock_->steady();
  job->tasks = std::make_unique<async::TaskGroup>(
      executor_, [weak = std::weak_ptr(job)](std::string_view /*task*/, const std::string& what) {
        if (const auto failed = weak.lock()) failed->bug = what;
      });
  const auto timeout = path_ == Path::leader ? kWriteTimeout : kCoordinatorTimeout;
  job->tasks->spawn("write check", complete(job, write(member, job->times.sent + timeout), clock_));
  return job;
}

std::string WriteCheck::choose(const std::vector<std::string>& members) {
  auto at = std::ranges::find(members, coordinator_);
  if (std::exchange(has_failed_, false) && at != members.end()) ++at;
  return coordinator_ = at == members.end() ? members.front() : *at;
}

bool WriteCheck::report(const std::string& member, const Job& job, Facts& into) {
  if (job.bug) throw std::runtime_error("write check: " + *job.bug);
  const RequestTimes times{.sent = job.times.sent,
                           .received = job.result ? job.times.received : clock_->steady()};
  if (!job.result && times.received - times.sent < kSlowWrite) return false;
  const auto result = job.result.value_or(CheckResult::unavailable("the write check gets no response"));
  if (result.gap != GapReason::none)
    into.warnings.push_back(gap(GapPart::write_check, result.gap, "write_check: " + result.reason, member));
  const bool is_leader = path_ == Path::leader;
  const bool names_member = !is_leader && !result.reason.empty();
  into.service.push_back(
      {.member = is_leader ? member : "",
       .asked = times,
       .operation = Operation::write,
       .outcome = result.outcome,
       .essential = true,
       .reason = names_member ? fmt::format("{} (through {})", result.reason, member) : result.reason,
       .disk = result.disk});
  if (!job.result) return false;
  has_failed_ = result.outcome == ServiceOutcome::refused || result.outcome == ServiceOutcome::unavailable;
  const bool needs_setup = result.gap == GapReason::permission || result.gap == GapReason::missing;
  return !needs_setup || clock_->steady() - job.times.received >= kSetupRetry;
}

Task<void> WriteCheck::run(std::vector<std::string> members, const Write& write, Facts& into,
                           SteadyTime deadline) {
  if (!enabled_) {
    into.service.push_back(not_verified(Operation::write, "write_check is not enabled"));
    co_return;
  }
  std::erase_if(jobs_, [&members](const auto& entry) {
    if (std::ranges::find(members, entry.first) != members.end()) return false;
    entry.second->tasks->cancel();
    return true;
  });
  if (members.empty()) {
    into.service.push_back(
        not_verified(Operation::write, "the write check pauses while leadership is in doubt"));
    co_return;
  }
  const auto results_before = into.service.size();
  std::erase_if(jobs_, [&](const auto& entry) { return report(entry.first, *entry.second, into); });
  const bool has_result = into.service.size() > results_before;
  if (path_ == Path::any_member)
    members = jobs_.empty() ? std::vector{choose(members)} : std::vector<std::string>();
  std::erase_if(members, [this](const std::string& member) { return jobs_.contains(member); });
  for (const auto& member : members) jobs_[member] = start(member, write);
  // The rest of the round is for the caller, which must not miss its deadline.
  const auto until = deadline - (deadline - clock_->steady()) / 8;
  for (const auto& member : members) {
    const auto job = jobs_.at(member);
    if (!job->result) co_await async::with_deadline(join_write(job->tasks.get()), until);
    // An outstanding write would hide the success of the previous one.
    if ((job->result || !has_result) && report(member, *job, into)) jobs_.erase(member);
  }
}

Task<void> WriteCheck::run_on_leader(const Write& write, Facts& into, SteadyTime deadline) {
  std::vector<std::string> members;
  if (auto leader = enabled_ ? signals::agreed_leader(into) : std::nullopt)
    members.push_back(std::move(*leader));
  co_await run(std::move(members), write, into, deadline);
}

}  // namespace qw::probes
