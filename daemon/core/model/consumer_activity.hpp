#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "daemon/core/base/text.hpp"
#include "daemon/core/base/time.hpp"

namespace qw {

/// An expected consumer pages once a backlog has waited this long without progress.
inline constexpr Nanoseconds kLongestConsumerPause = std::chrono::minutes(15);

/// Combines a hash with a number. The result is stored, so it must be the same in every release.
constexpr std::uint64_t mix_hash(std::uint64_t hash, std::uint64_t number) {
  return (hash * 0x9e3779b97f4a7c15U) + number;
}

inline std::uint64_t consumer_key(std::string_view group, std::string_view topic) {
  return mix_hash(stable_hash(group), stable_hash(topic));
}

/// What one listing shows about a group on a topic, or about a queue. Unlike the series, it exists beyond
/// `series_limit` too. A consumer that could not be measured has none.
struct ConsumerActivity {
  std::uint64_t key = 0;            ///< consumer_key()
  std::optional<bool> has_members;  ///< unset if the server does not show them, or none ever joined
  bool has_progressed = false;      ///< since the previous listing
  bool has_grown = false;           ///< the backlog is larger than in the previous listing
  /// The server shows neither consumers nor progress, and the target names the queue.
  bool is_named = false;
  Nanoseconds window{};  ///< its `consumer_window`
  /// The longest time for which the backlog of a partition has waited without progress, as far as this probe
  /// has seen it.
  Nanoseconds pause{};
  /// In seconds: the lower end of the lag's range. The exported error is that of its wider side.
  double least_lag = 0;
  std::uint64_t backlog = 0;  ///< in messages
  /// Identifies where the consumer stands in each partition with a backlog, the longest pause first. With
  /// these, the verdict continues a pause that began before the probe was created.
  std::vector<std::uint64_t> positions;
};

}  // namespace qw
