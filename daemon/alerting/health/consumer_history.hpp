#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "daemon/alerting/health/lag_history.hpp"
#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/labels.hpp"

namespace qw::health {

/// What the daemon has observed of one consumer. It is saved with the alerts. All times are seconds in which
/// the consumer was listed, so the daemon's downtime counts for nothing.
struct ConsumerHistory {
  /// The longest time that is stored. A longer one would overflow the start of a problem.
  static constexpr double kLongAgo = 1e9;

  std::uint64_t key = 0;  ///< consumer_key()

  // Once true, these stay true.
  bool is_steady = false;     ///< it stayed connected for an hour, and made some progress
  bool is_regular = false;    ///< it made progress throughout an hour, connected or not
  bool has_recurred = false;  ///< it made progress twice, at least an hour apart

  // The hours that are not complete yet.
  double connected = 0;
  bool has_worked = false;       ///< while it was connected
  double absent = kLongAgo;      ///< since it last had a member
  std::optional<double> active;  ///< since its progress became regular
  std::optional<double> known;   ///< since its first progress
  double idle = 0;               ///< since its last progress

  // The current backlog.
  double pause = 0;            ///< without progress
  std::uint64_t position = 0;  ///< where that pause began
  double deserted = 0;         ///< without progress and without members
  double starved = 0;          ///< without more than a single step after a restart or a long pause
  bool has_left = false;       ///< its members have left since its last progress
  /// It has made progress although no member had been seen for some time, like a job that assigns its own
  /// partitions. The next member ends that.
  bool works_without_members = false;

  ClearedLags cleared = {};

  // Of the latest listings, and not saved.
  LagTrend trend = {};
  bool is_named = false;
  Nanoseconds window{};
  std::optional<double> unlisted = 0;  ///< unset while it is listed
};

/// The histories of one target, sorted by key. They are immutable, so a worker may save them.
using ConsumerHistories = std::shared_ptr<const std::vector<ConsumerHistory>>;
inline constexpr std::size_t kMaxConsumerHistories = 50'000;

/// The labels of each consumer that has lost messages, and whether it is in use.
using ConsumersInUse = std::vector<std::pair<Labels, bool>>;

/// Null if the consumer is unknown. `histories` may be null.
const ConsumerHistory* find_history(const ConsumerHistories& histories, std::uint64_t key);

/// Adds a listing, which came `elapsed` seconds after the previous one. The result is null if it is empty.
ConsumerHistories follow_consumers(const ConsumerHistories& before, std::span<const ConsumerActivity> listing,
                                   double elapsed);

/// Adds the histories of an earlier run or of another daemon, in any order.
ConsumerHistories merge_histories(const ConsumerHistories& own, std::vector<ConsumerHistory> saved);

}  // namespace qw::health
