#include "probes/common/listings/background_listing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <string>
#include <utility>

namespace qw::probes {
namespace {

/// A listing is overdue after three times its usual duration, and this much more.
constexpr Nanoseconds kListingPatience = std::chrono::seconds(15);

Task<Result<bool>> join_listing(async::TaskGroup* tasks) {
  co_await tasks->join();
  co_return true;
}

}  // namespace

struct BackgroundListing::Job {
  SteadyTime started;
  Nanoseconds expected{};
  bool awaited = false;
  std::optional<SteadyTime> ended;
  std::optional<std::string> bug;
};

Task<void> BackgroundListing::run(std::shared_ptr<Job> job, Task<void> task, const Clock* clock) {
  co_await std::move(task);
  job->ended = clock->steady();
}

Nanoseconds BackgroundListing::running_for() const {
  return job_ ? clock_->steady() - job_->started : Nanoseconds{};
}

void BackgroundListing::start(Task<void> task, Nanoseconds expected) {
  job_ = std::make_shared<Job>();
  job_->started = clock_->steady();
  job_->expected = expected;
  tasks_ = std::make_unique<async::TaskGroup>(
      net_->executor(),
      [job = job_](std::string_view /*task*/, const std::string& what) { job->bug = what; });
  tasks_->spawn("listing", run(job_, std::move(task), clock_));
}

Task<std::optional<RequestTimes>> BackgroundListing::collect(SteadyTime deadline) {
  if (!job_) co_return std::nullopt;
  // The last quarter is for turning the list into facts.
  const auto until = deadline - ((deadline - clock_->steady()) / 4);
  if (!std::exchange(job_->awaited, true) && job_->started + job_->expected < until)
    co_await async::with_deadline(join_listing(tasks_.get()), until);
  if (job_->bug) throw std::runtime_error("listing: " + *job_->bug);
  if (!job_->ended) co_return std::nullopt;
  const auto job = std::exchange(job_, nullptr);
  co_return RequestTimes{.sent = job->started, .received = *job->ended};
}

void BackgroundListing::cancel() {
  if (job_) tasks_->cancel();
  job_ = nullptr;
}

void BackgroundListing::keep(const Facts& listed) {
  kept_.emplace();
  kept_->warnings = listed.warnings;
  kept_->readings = listed.readings;
  std::ranges::copy_if(listed.backlogs, std::back_inserter(kept_->backlogs),
                       [](const Backlog& one) { return one.state != QueueState::up; });
}

bool BackgroundListing::stand_in(const ListingSubject& subject, Facts& into) {
  if (job_ && running_for() > (3 * job_->expected) + kListingPatience) forget();
  if (kept_) {
    into.append(Facts(*kept_));
    into.traits.listing_deferred = true;
    return true;
  }
  into.warnings.push_back(
      gap(subject.part, GapReason::timeout,
          fmt::format("listing the {} has not finished yet: if this lasts, check for a hung "
                      "server, or {}",
                      subject.things, subject.remedy)));
  return false;
}

}  // namespace qw::probes
