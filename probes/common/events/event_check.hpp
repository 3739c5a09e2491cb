#pragma once
#include <functional>
#include "probes/common/bookmarks.hpp"
#include "probes/common/events/event_ledger.hpp"
#include "probes/common/events/event_options.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> event_families();

/// The system-independent part of the event check for one topic: the ledger, the rate limit, the bookmarks
/// and the readings. A poll calls begin(), enter() while may_read(), and end().
class EventCheck {
 public:
  /// Formats a position in the system's own terms.
  using PrintPlace = std::string (*)(EventPlace);
  EventCheck(const ProbeContext& context, EventOptions options, PrintPlace print);

  const EventOptions& options() const { return options_; }
  /// Where the reader continues. Until the stored places are loaded, these are temporary and empty in each
  /// poll.
  Bookmarks::Values& places() { return bookmarks_.is_loaded() ? bookmarks_.values() : temporary_places_; }

  Task<void> begin();
  /// False up to the poll that loads the places, so that the counters are first exported as 0.
  bool may_read() const { return allowed_ > 0; }
  /// Whether the end has not been reached for a whole window. The reader then jumps to it and calls skip().
  bool is_left_behind() const { return now_ - caught_up_ > options_.window; }
  /// Records that events were not checked.
  void skip(std::string why);

  using Entries = std::function<void(EventLedger&, const wire::EventPointers&, SteadyTime)>;
  /// Runs `entries` on a worker. `bytes` count towards the rate limit. If the round ends before the job
  /// starts, this throws as any cancelled operation does, so the reader does not advance its place.
  Task<void> enter(std::size_t bytes, Entries entries);
  /// `outcome`: whether the end was reached.
  Task<void> end(Result<bool> outcome, Facts& into);

 private:
  void add_readings(Facts& into) const;
  void add_warnings(const Result<bool>& outcome, Facts& into) const;

  const Clock* clock_;
  async::WorkerPool* pool_;
  EventOptions options_;
  PrintPlace print_;
  Bookmarks bookmarks_;
  Bookmarks::Values temporary_places_;
  EventLedger ledger_;
  double allowed_ = 0;  ///< bytes; below 0 after a large reply
  SteadyTime now_, caught_up_, skipped_at_;
  std::optional<SteadyTime> skipped_before_;  ///< in the last probe round with a skip before `skipped_at_`
  std::uint64_t skips_ = 0;
  bool forgets_ = false;  ///< the last skip has not been applied to the ledger yet
  std::string skipped_why_;
};

}  // namespace qw::probes
