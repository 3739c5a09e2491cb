#pragma once
#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include "daemon/core/model/queue_facts.hpp"

namespace qw::signals {

/// An optional count in eight bytes instead of sixteen. The largest value is stored as one less.
class QueueCount {
 public:
  constexpr QueueCount() = default;
  constexpr explicit QueueCount(std::optional<std::uint64_t> value)
      : value_(value ? std::min(*value, kUnknown - 1) : kUnknown) {}

  constexpr explicit operator bool() const { return value_ != kUnknown; }
  constexpr std::uint64_t value_or(std::uint64_t other) const { return *this ? value_ : other; }
  constexpr bool operator==(const QueueCount&) const = default;
  constexpr bool operator==(std::uint64_t value) const { return *this && value_ == value; }

 private:
  static constexpr std::uint64_t kUnknown = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t value_ = kUnknown;
};

/// 0 if the counter fell.
constexpr std::uint64_t rise_of(std::uint64_t before, std::uint64_t now) {
  return now - std::min(before, now);
}
/// 0 if either is unknown.
constexpr std::uint64_t rise_of(QueueCount before, QueueCount now) {
  return before && now ? rise_of(before.value_or(0), now.value_or(0)) : 0;
}

/// The fields of a Backlog that are needed after its probe round, at a third of the size: each of 20,000
/// queues keeps its last reading.
struct QueueReading {
  QueueReading() = default;
  explicit QueueReading(const Backlog& backlog);

  /// Waiting and unacknowledged messages.
  std::uint64_t depth() const { return waiting + unacknowledged.value_or(0); }

  RequestTimes asked;
  std::uint64_t waiting = 0;
  std::uint64_t lineage = 0;  ///< a hash
  QueueCount unacknowledged, consumers, added, done, redelivered, lost, undeliverable, floor, dropped, failed;
  std::optional<Nanoseconds> oldest;
  QueueState state = QueueState::up;
  QueueUse use = QueueUse::work;
  UseBasis basis = UseBasis::stated;
  bool counted = true, oldest_exact = true;
};

}  // namespace qw::signals
