#pragma once
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Whether `history` can be a later state of the history with this identity and position. A failover may lose
/// the tail of a log, but not half of it.
bool continues(const DataHistory& history, std::string_view identity, std::optional<std::uint64_t> position);
/// Whether `history` has the data of one with another identity, which had reached this position.
bool is_restored(const DataHistory& history, std::optional<std::uint64_t> position);

/// Reports clusters that have come back without their data, and members that have discarded a part of it.
class Resets {
 public:
  /// How long a reset is reported.
  static constexpr Nanoseconds kReportedFor = std::chrono::minutes(30);
  /// The period of QuorumwatchDivergedWrites. A probe reports DiscardedWrites for at least this long.
  static constexpr Nanoseconds kDiscardReportedFor = std::chrono::minutes(15);

  /// The first poll of a round.
  void observe(const Facts& facts);
  const std::vector<Reading>& readings() const { return readings_; }

 private:
  std::vector<Reading> readings_;
};

}  // namespace qw::signals
