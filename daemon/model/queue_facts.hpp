#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include "daemon/model/asked.hpp"

/// Facts about queues that have a depth and no offsets (see facts.hpp).
namespace qw {

/// What a queue is there for, as far as its system shows it.
enum class QueueUse : std::uint8_t {
  work,
  unread,        ///< nobody has ever read it
  parking,       ///< messages wait on purpose: the name matches the `parked` option
  dead_letters,  ///< messages that failed elsewhere wait for a person
  delaying,      ///< the system itself holds messages back: a delay queue, a paused consumer
};

/// What waits in one queue, or for one group of it. A queue that is hidden or not loaded gives no fact.
struct Backlog {
  std::string topic;        ///< the queue's name
  std::string group = {};   ///< empty where the system has no groups
  std::string member = {};  ///< who says so
  Asked asked = {};
  QueueUse use = QueueUse::work;
  std::uint64_t waiting = 0;  ///< not handed out yet
  bool counted = true;        ///< false: at least so many wait
  std::optional<std::uint64_t> unacknowledged = std::nullopt;
  std::optional<std::uint64_t> consumers = std::nullopt;  ///< living ones
  /// The age of the oldest message that is not done, by the system's own clock.
  std::optional<Nanoseconds> oldest = std::nullopt;
  bool oldest_exact = true;  ///< false: it is at least so old

  /// The counters below may begin anywhere, and begin anew when this changes.
  std::string lineage = {};
  std::optional<std::uint64_t> added = std::nullopt;
  std::optional<std::uint64_t> done = std::nullopt;  ///< consumers have finished them
  std::optional<std::uint64_t> redelivered = std::nullopt;

  /// Messages that were deleted unread, since the probe has known the queue.
  std::optional<std::uint64_t> lost = std::nullopt;
  /// Dead letters that stay in this queue, since no other takes them.
  std::optional<std::uint64_t> undeliverable = std::nullopt;
  /// Of the unacknowledged message that was handed out most often: how often, and its id.
  std::uint64_t deliveries = 0;
  std::string message = {};
  /// Of the one that has been out for longest: how long, and which consumer has it.
  Nanoseconds held{};
  std::string holder = {};
};

}  // namespace qw
