#pragma once
#include <memory>
#include <optional>

#include "probes/common/background_job.hpp"
#include "probes/common/listings/listing_pace.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Runs a listing beside the probe rounds, because it may take longer than the target's timeout, and stands
/// in for it in the rounds that bring no new list.
class BackgroundListing {
 public:
  /// For each request of a listing.
  static constexpr Nanoseconds kRequestTimeout = std::chrono::seconds(30);

  explicit BackgroundListing(const ProbeContext& context) : net_(&context.net), clock_(&context.clock) {}

  /// From start() until collect() has returned its times.
  bool is_running() const { return job_ != nullptr; }
  Nanoseconds running_for() const;
  /// `task` may outlive the probe, so it owns all that it touches. `expected` is zero if unknown.
  void start(Task<void> task, Nanoseconds expected);
  /// The listing's start and end, or empty while it runs. The first call waits if the listing is expected to
  /// end in time for `deadline`.
  Task<std::optional<RequestTimes>> collect(SteadyTime deadline);
  void cancel() { job_.reset(); }

  /// Remembers what stays true until the next listing: warnings, readings and the queues that are not up.
  void keep(const Facts& listed);
  /// For a round that reports no queues, after which the signals have none to carry on.
  void forget() { kept_.reset(); }
  bool has_listing() const { return kept_.has_value(); }
  /// For a round without a new list: defers to the last one, or reports a gap if there is none or the next
  /// one is overdue. Returns whether it deferred.
  bool stand_in(const ListingSubject& subject, Facts& into);

 private:
  net::Net* net_;
  const Clock* clock_;
  std::unique_ptr<BackgroundJob> job_;
  Nanoseconds expected_{};
  bool awaited_ = false;
  std::optional<Facts> kept_;
};

}  // namespace qw::probes
