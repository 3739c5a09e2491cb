#include "probes/signals/round_trip/repeated_failures.hpp"

#include <algorithm>

namespace qw::signals {
namespace {

/// If one trial in 1,000 fails, four of 60 do so once in two million times.
constexpr std::uint64_t kTrialWindow = 60;
constexpr std::size_t kFailuresToConfirm = 4;
/// If failures continue, a pause is twice as long as the last seven together once in 2,000 times.
constexpr std::size_t kFailuresKept = 8;
constexpr std::uint64_t kShortestCleanRun = 12;

}  // namespace

void RepeatedFailures::add(bool failed) {
  ++trials_;
  if (failed) {
    if (failures_.size() == kFailuresKept) failures_.erase(failures_.begin());
    failures_.push_back(trials_);
    confirmed_ |= failures_.size() >= kFailuresToConfirm &&
                  trials_ - failures_[failures_.size() - kFailuresToConfirm] < kTrialWindow;
  } else if (confirmed_) {
    const auto needed =
        std::clamp(2 * (failures_.back() - failures_.front()), kShortestCleanRun, kTrialWindow);
    if (trials_ - failures_.back() < needed) return;
    confirmed_ = false;
    failures_.clear();
  }
}

void RepeatedFailures::retract_last() {
  if (!confirmed_ && !failures_.empty() && failures_.back() == trials_) failures_.pop_back();
}

std::uint64_t RepeatedFailures::trials() const {
  return std::min(trials_, kTrialWindow);
}

}  // namespace qw::signals
