#pragma once
#include <functional>
#include <memory>
#include <mutex>
#include "probes/common/bookmarks.hpp"
#include "probes/common/events/event_ledger.hpp"
#include "probes/common/events/event_options.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> event_families();

/// What the readers of events share, for one topic: the ledger on a worker, the limit of bytes, the
/// bookmarks, the readings. A look is begin(), enter() while may_read(), and end().
class EventCheck {
 public:
  /// How the system writes a place.
  using PrintPlace = std::string (*)(EventPlace);
  EventCheck(const ProbeContext& context, EventOptions options, PrintPlace print);

  const EventOptions& options() const { return options_; }
  /// Where the reader goes on.
  Bookmarks::Values& places() { return bookmarks_.values(); }

  Task<void> begin();
  /// Never in the first look, so that the counters are seen at 0.
  bool may_read() const { return allowed_ > 0; }
  /// It has not reached the end for a whole window: the reader goes on from there, and calls skip().
  bool is_left_behind() const { return now_ - caught_up_ > options_.window; }
  /// Events were passed over, for this reason.
  void skip(std::string why);

  using Entries = std::function<void(EventLedger&, const wire::EventPointers&, SteadyTime)>;
  /// `entries` runs on a worker and owns all that it touches. `bytes` were read for it.
  Task<void> enter(std::size_t bytes, Entries entries);
  /// `outcome`: whether the end was reached.
  Task<void> end(Result<bool> outcome, Facts& into);

 private:
  /// The job of a round that was given up may still run.
  struct Books {
    explicit Books(Nanoseconds window) : ledger(window) {}
    std::mutex mutex;
    EventLedger ledger;
  };
  void add_readings(Facts& into) const;
  void add_warnings(const Result<bool>& outcome, Facts& into) const;

  ProbeContext context_;
  EventOptions options_;
  PrintPlace print_;
  Bookmarks bookmarks_;
  std::shared_ptr<Books> books_;
  EventCounts counts_;
  double allowed_ = 0;  ///< bytes; below 0 after a large reply
  SteadyTime now_, caught_up_, skipped_at_;
  std::optional<SteadyTime> skipped_before_;  ///< in the last probe round with a skip before `skipped_at_`
  std::uint64_t skips_ = 0;
  bool forgets_ = false;  ///< the ledger has not heard of the last skip yet
  std::string skipped_why_;
};

}  // namespace qw::probes
