#include "probes/signals/consumers/commit_pace.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

using namespace std::chrono_literals;

/// Kafka's default max.poll.interval.ms, after which a client itself gives up on a batch.
constexpr Nanoseconds kShortestHang = 5min;
constexpr int kGapsOfHang = 3;
/// The gap before the first commit began before the daemon saw it, so these enclose three whole gaps.
constexpr std::uint8_t kCommitsToLearn = 4;
/// Longer than a day, so that the slow batch of a nightly job stays usual.
constexpr Nanoseconds kRemembered = 25h;

}  // namespace

void CommitPace::observe(SteadyTime now, bool has_committed, std::uint64_t backlog) {
  now_ = now;
  const auto gap = first_backlog_ > 0 ? now - gap_since_ : Nanoseconds{};
  // A consumer that is restarted handles a message before it hangs again.
  const bool has_resumed = has_committed && (!is_unusual(gap) || backlog < backlog_);
  if (has_resumed) learn(gap);
  if (has_committed) gap_since_ = now;
  if (has_resumed || first_backlog_ == 0 || backlog == 0) {
    pause_since_ = gap_since_ = now;
    first_backlog_ = backlog;
  }
  backlog_ = backlog;
}

bool CommitPace::is_unusual(Nanoseconds gap) const {
  return commits_ >= kCommitsToLearn && gap > std::max(2 * usual_, kShortestHang / kGapsOfHang);
}

void CommitPace::learn(Nanoseconds gap) {
  // One hang must not excuse the next.
  if (is_unusual(gap)) gap = std::min(gap, std::exchange(outlier_, gap));
  if (commits_ < kCommitsToLearn) ++commits_;
  if (now_ - usual_seen_ > kRemembered) usual_ = {};
  if (gap < usual_ / 2) return;
  usual_ = std::max(usual_, gap);
  usual_seen_ = now_;
}

std::optional<CommitPace::Pause> CommitPace::pause(Nanoseconds window) const {
  if (commits_ < kCommitsToLearn || backlog_ <= first_backlog_) return std::nullopt;
  return Pause{.length = now_ - pause_since_,
               .limit = std::max({kShortestHang, window, kGapsOfHang * usual_})};
}

}  // namespace qw::signals
