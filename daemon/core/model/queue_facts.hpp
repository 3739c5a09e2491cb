#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include "daemon/core/model/request_times.hpp"

/// Facts about queues that have a depth and no offsets (see facts.hpp).
namespace qw {

/// The purpose of a queue, as far as its system shows it.
enum class QueueUse : std::uint8_t {
  work,
  unread,        ///< it has never been read
  parking,       ///< messages wait on purpose: the name matches the `parked` option
  dead_letters,  ///< messages that failed elsewhere wait for a person
  delaying,      ///< the system itself holds messages back: a delay queue, a paused consumer
  reply,         ///< results for one client, which may never fetch them
};

/// How the use of a queue is known. `name` and `settings` are guesses.
enum class UseBasis : std::uint8_t {
  stated,    ///< by the system or by `purpose`, or nothing suggests that it is not a work queue
  listed,    ///< the user listed the queue under `parked`
  name,      ///< the name matches a default pattern of `parked`
  settings,  ///< arguments or bindings; with QueueUse::work, they suggest that it may need no consumer
};

/// Unless it is `up`, only the names, `asked` and the use of a Backlog are valid.
enum class QueueState : std::uint8_t {
  up,
  down,        ///< it cannot deliver: it crashed, has no leader, or is a mirror that is cut off
  gone,        ///< the system deleted an inactive consumer, and its position, while messages waited
  unmeasured,  ///< it still exists, but could not be measured in this round
};

/// What waits in one queue, or for one group of it. A queue that is hidden or not loaded gives no fact.
struct Backlog {
  std::string topic;        ///< the queue's name
  std::string group = {};   ///< empty where the system has no groups
  std::string member = {};  ///< the reporting member
  RequestTimes asked = {};
  QueueUse use = QueueUse::work;
  std::uint64_t waiting = 0;  ///< not yet delivered
  bool counted = true;        ///< false if `waiting` is a lower bound
  std::optional<std::uint64_t> unacknowledged = std::nullopt;
  std::optional<std::uint64_t> consumers = std::nullopt;  ///< live consumers
  /// The age of the oldest message that is not done, by the system's own clock.
  std::optional<Nanoseconds> oldest = std::nullopt;
  bool oldest_exact = true;  ///< false if `oldest` is a lower bound

  /// The counters below may start at any value, and restart when this changes. A counter that the system does
  /// not keep is nullopt, never 0. Without `done`, progress is a falling depth, a younger `oldest` or a
  /// changed `floor`.
  std::string lineage = {};
  std::optional<std::uint64_t> added = std::nullopt;
  std::optional<std::uint64_t> done = std::nullopt;  ///< consumers have finished them
  std::optional<std::uint64_t> redelivered = std::nullopt;

  /// Messages that were deleted unread, since the probe has known the queue. A lower bound that never falls.
  std::optional<std::uint64_t> lost = std::nullopt;
  /// Dead letters that stay in this queue, since no other takes them.
  std::optional<std::uint64_t> undeliverable = std::nullopt;
  /// The delivery count and ID of the unacknowledged message that was delivered most often.
  std::uint64_t deliveries = 0;
  std::string message = {};
  /// For how long, and by which consumer, the oldest unacknowledged message has been held.
  Nanoseconds held{};
  std::string holder = {};

  QueueState state = QueueState::up;
  UseBasis basis = UseBasis::stated;
  /// Identifies the oldest unfinished message: a sequence number, or a hash of its ID or content. Any change
  /// is progress. Nullopt if the queue is empty or the system does not show it.
  std::optional<std::uint64_t> floor = std::nullopt;
  /// A consumer is waiting for more work right now (an open pull request, a blocked client). If nothing is
  /// `waiting`, unacknowledged messages are then scheduled for later, not stuck.
  bool consumer_is_waiting = false;
  /// The system removes unread messages (a TTL, a length limit), so a falling depth does not prove progress.
  bool evicts = false;

  /// Messages that consumers rejected and the system deleted. Counted like `lost`.
  std::optional<std::uint64_t> dropped = std::nullopt;
  /// Messages that failed and were moved to an error, dead-letter or retry queue. Counted like `lost`.
  std::optional<std::uint64_t> failed = std::nullopt;
  /// Unacknowledged messages that have been delivered more than once.
  std::uint64_t retrying = 0;
  /// Set where retries are normal, so that `deliveries` alone proves nothing: for at least how long `message`
  /// has been retried.
  std::optional<Nanoseconds> retried_for = std::nullopt;
  /// The system itself reports that `message` keeps failing, without a count.
  bool keeps_failing = false;
  /// A wildcard of an `application` target found the queue, so the user may not know that it exists.
  bool is_discovered = false;

  // History that outlasts a restart of the daemon. QueueMemory (probes/common/listings/queue_memory.hpp) sets
  // it.
  /// Whether a consumer was ever seen. Nullopt: not tracked, so a work queue is assumed to have had one.
  std::optional<bool> had_consumer = std::nullopt;
  bool has_grown = false;  ///< a rise of `waiting` was seen while the queue had never had a consumer
  Nanoseconds unmoved{};   ///< for at least this long, messages have been waiting and `done` has not changed
};

}  // namespace qw
