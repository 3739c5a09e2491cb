#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

/// The requests to one member that follow the request which shows that it is up. They may wait for another
/// machine, a disk or a lock, so a failure is a gap in one part of the target, and the member stays up.
class OptionalRequests {
 public:
  /// `deadline` is that of the member's whole poll.
  OptionalRequests(const Clock& clock, std::string member, SteadyTime deadline, std::vector<Warning>& gaps)
      : clock_(&clock), member_(std::move(member)), deadline_(deadline), gaps_(&gaps) {}

  /// The deadline for the next request. If that request hangs, a third of the time is left for the others.
  SteadyTime next_deadline() const { return deadline_ - ((deadline_ - clock_->steady()) / 3); }
  /// `what` completes "the request for ...".
  void failed(GapPart part, std::string_view what, const Error& error);

 private:
  const Clock* clock_;
  std::string member_;
  SteadyTime deadline_;
  std::vector<Warning>* gaps_;
};

/// The gap that an optional request leaves. Its reason is `timeout` or `unavailable`, which keeps the alerts
/// of the subjects that it hides.
Warning failed_request(GapPart part, std::string_view what, const Error& error, std::string member);

}  // namespace qw::probes
