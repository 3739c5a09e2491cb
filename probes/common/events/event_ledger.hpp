#pragma once
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <optional>
#include "daemon/core/base/time.hpp"
#include "probes/wire/event.hpp"

namespace qw::probes {

/// An event's position: partition and offset, or the two parts of an entry's id.
using EventPlace = std::pair<std::uint64_t, std::uint64_t>;

struct EventCounts {
  struct Count {
    std::uint64_t total = 0;
    EventPlace first;  ///< since the last pause of a whole window
    SteadyTime last;
  };
  std::uint64_t read = 0;
  Count out_of_order, missing, duplicated, collisions, unreadable;
  std::optional<SteadyTime> overflowed;  ///< when an entry was last dropped for lack of room
};

/// Counts the anomalies among one topic's events in bounded memory. No I/O, and time is a parameter.
class EventLedger {
 public:
  /// At least this many IDs and streams are remembered, and at most twice as many.
  static constexpr std::size_t kRemembered = 200'000;
  static constexpr std::size_t kMaxGaps = 50'000;
  static constexpr std::size_t kMaxOldRuns = 20'000;

  explicit EventLedger(Nanoseconds window) : window_(window) {}

  /// `event` is empty if it could not be parsed.
  void add(const std::optional<wire::Event>& event, EventPlace place, SteadyTime now);
  /// Call at the end of the topic. Counts the events of gaps older than `patience` as missing.
  void close_gaps(Nanoseconds patience, SteadyTime now);
  /// Call after skipping events, so that they do not count as missing.
  void forget_sequences();
  const EventCounts& counts() const { return counts_; }

 private:
  /// A map from hashes to numbers, in two generations. The older one is dropped as a whole.
  struct Table {
    struct Entry {
      std::uint64_t value;
      SteadyTime at;
    };
    boost::unordered_flat_map<std::uint64_t, Entry> newer, older;
    SteadyTime turned;
  };
  struct Gap {
    std::uint64_t first;
    EventPlace before;  ///< the later event that showed it
    SteadyTime since;
  };

  /// Consecutive events that are older than their stream's newest and fill no gap. They are the start of a
  /// redelivery if a known event follows them, and out of order otherwise.
  struct OldRun {
    std::uint64_t first, last;
    EventPlace place;
    SteadyTime since;
  };
  enum class Novelty : std::uint8_t { fresh, duplicate, collision };

  std::optional<std::uint64_t> recall(const Table& table, std::uint64_t key) const;
  void remember(Table& table, std::uint64_t key, std::uint64_t value);
  Novelty recognise(const wire::Event& event, EventPlace place);
  void follow(std::uint64_t stream, std::uint64_t sequence, EventPlace place, Novelty novelty);
  /// Whether the event extends the stream's OldRun. Any other event ends the run. `fits`: the event is
  /// old and fills no gap.
  bool continues_old_run(std::uint64_t stream, std::uint64_t sequence, Novelty novelty, bool fits);
  void open_gap(std::uint64_t stream, std::uint64_t last, const Gap& gap);
  bool fill_gap(std::uint64_t stream, std::uint64_t sequence);
  void count(EventCounts::Count& what, EventPlace place, std::uint64_t events = 1) const;

  Nanoseconds window_;
  SteadyTime now_;
  Table contents_, highest_;                                     ///< by id, and by stream
  std::map<std::pair<std::uint64_t, std::uint64_t>, Gap> gaps_;  ///< by stream and last number
  std::map<std::uint64_t, OldRun> old_runs_;                     ///< by stream
  EventCounts counts_;
};

}  // namespace qw::probes
