#include "probes/common/listings/background_listing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace qw::probes {
namespace {

/// A listing is overdue after three times its usual duration, and this much more.
constexpr Nanoseconds kListingPatience = std::chrono::seconds(15);

}  // namespace

Nanoseconds BackgroundListing::running_for() const {
  return job_ ? clock_->steady() - job_->times().sent : Nanoseconds{};
}

void BackgroundListing::start(Task<void> task, Nanoseconds expected) {
  job_ = std::make_unique<BackgroundJob>(net_->executor(), *clock_, "listing", std::move(task));
  expected_ = expected;
  awaited_ = false;
}

Task<std::optional<RequestTimes>> BackgroundListing::collect(SteadyTime deadline) {
  if (!job_) co_return std::nullopt;
  // The last quarter is for turning the list into facts.
  const auto until = deadline - ((deadline - clock_->steady()) / 4);
  if (!std::exchange(awaited_, true) && job_->times().sent + expected_ < until) co_await job_->wait(until);
  if (!job_->has_ended()) co_return std::nullopt;
  co_return std::exchange(job_, nullptr)->times();
}

void BackgroundListing::keep(const Facts& listed) {
  kept_.emplace();
  kept_->warnings = listed.warnings;
  kept_->readings = listed.readings;
  std::ranges::copy_if(listed.backlogs, std::back_inserter(kept_->backlogs),
                       [](const Backlog& backlog) { return backlog.state != QueueState::up; });
}

bool BackgroundListing::stand_in(const ListingSubject& subject, Facts& into) {
  if (job_ && running_for() > (3 * expected_) + kListingPatience) forget();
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
