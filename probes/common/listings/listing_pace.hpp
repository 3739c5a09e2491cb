#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {

extern const MetricFamily kListingInterval, kListingDuration;

/// What is listed, for messages and labels.
struct ListingSubject {
  GapPart part;
  std::string_view things;  ///< "queues"
  std::string_view remedy;  ///< how to make the list shorter
};

/// Spaces out an expensive listing, so that the server spends at most a fixed share of its time on it. The
/// time that a listing takes stands in for the CPU time that it costs.
class ListingPace {
 public:
  /// The interval is `ratio` times the cost, rounded up to a round value, and at least `shortest`.
  explicit ListingPace(int ratio = 20, Nanoseconds shortest = {}) : ratio_(ratio), shortest_(shortest) {}

  /// Call once in each probe round. `state` is a hash of what makes a listing obsolete, such as the set of
  /// running nodes. After a change, the next listing is due at once, and those of two minutes come sooner.
  void note_round(SteadyTime now, std::uint64_t state = 0);
  /// After note_round(). If `since` is set, hurries in the same way to get a listing that is newer.
  void request_since(std::optional<SteadyTime> since);
  bool is_due(SteadyTime now) const { return !started_ || now - *started_ >= shortest_wait(); }
  /// A listing that `failed` may have waited for a hung server, so its duration counts only in part.
  void note_listing(SteadyTime started, Nanoseconds cost, bool failed = false);
  /// A listing that is already running does not satisfy this.
  void make_due() {
    started_.reset();
    made_due_ = true;
  }

  /// The least of the last three, because one slow reply may have other causes. Zero before the first.
  Nanoseconds cost() const;
  Nanoseconds interval() const;
  /// If listings are further apart than probe rounds, adds a warning and the two metrics.
  void report(const ListingSubject& subject, Facts& into) const;

 private:
  Nanoseconds shortest_wait() const;

  int ratio_;
  Nanoseconds shortest_;
  std::array<std::optional<Nanoseconds>, 3> costs_;
  std::optional<SteadyTime> started_, round_;
  Nanoseconds between_rounds_ = std::chrono::seconds(5);
  std::uint64_t state_ = 0;
  SteadyTime hurried_until_;
  bool made_due_ = false;
  SteadyTime obsolete_before_;
};

}  // namespace qw::probes
