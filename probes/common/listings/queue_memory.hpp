#pragma once
#include <cstdint>
#include <string_view>
#include <unordered_map>

#include "probes/common/bookmarks.hpp"

namespace qw::probes {

/// Remembers across restarts what a broker does not: which queues have had a consumer, which have grown
/// without one, and since when a backlog has not moved.
class QueueMemory {
 public:
  explicit QueueMemory(const ProbeContext& context) : bookmarks_(context, "queues") {}

  /// Reads the stored state, the first time only.
  Task<void> load(WallTime now);
  bool had_consumer(std::string_view topic, std::string_view group = "") const;
  /// Sets `had_consumer`, `has_grown` and `unmoved` in the backlogs of `facts`, and stores what has changed.
  Task<void> annotate(Facts& facts, WallTime now);
  /// The two steps of annotate() after load(). The first does no I/O, so it can run on a worker.
  void update(Facts& facts, WallTime now);
  void save(Facts& facts) { bookmarks_.save(facts); }

 private:
  /// Times are in Unix seconds.
  struct Queue {
    std::uint64_t waiting = 0, done = 0;
    std::uint32_t seen = 0;
    std::uint32_t unmoved_since = 0;   ///< 0: nothing waits
    std::uint32_t consumer_since = 0;  ///< 0: none is connected
    bool measured = false;             ///< by this process, so that `waiting` is valid
    bool consumed = false, grown = false;
    bool stuck = false;  ///< unmoved for long enough to be stored
  };
  void update(Queue& queue, Backlog& backlog, std::uint32_t now);
  void forget_unseen(std::uint32_t now);
  void pack();

  Bookmarks bookmarks_;
  std::unordered_map<std::uint64_t, Queue> queues_;  ///< by a hash of topic and group
  std::uint32_t packed_at_ = 0;
  bool changed_ = false;
};

}  // namespace qw::probes
