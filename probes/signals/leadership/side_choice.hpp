#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/split_advice.hpp"

/// Decides which side of a split brain to keep. A side is given up only if that loses nothing, because
/// neither the order of the leaders nor their recent activity shows what their data is worth.
namespace qw::signals {

/// What one side has and the other lacks: an upper bound in bytes of log, or a lower bound in transactions.
/// Either way, 0 proves that there is nothing.
struct UnsharedData {
  std::uint64_t amount = 0;
  PositionUnit unit = PositionUnit::bytes;
};

struct SideEvidence {
  enum class State : std::uint8_t { unreachable, leading, stopped, following };
  /// A single change can be maintenance, such as ANALYZE, so only `steady` shows where the clients are.
  enum class Traffic : std::uint8_t { unknown, idle, occasional, steady };

  State state = State::unreachable;
  ClientWrites since_fork = ClientWrites::possible;
  Traffic traffic = Traffic::unknown;
  std::optional<unsigned> followers = 0;  ///< nothing if a follower does not name its leader
  /// Whether the failover manager names this side. Nothing if the target has no manager.
  std::optional<bool> is_named = std::nullopt;
  std::optional<bool> holds_lock = std::nullopt;
  bool has_log = true;  ///< false for a leader that reports no data, such as an application or a resource
  bool may_be_demoted = false;                          ///< by a failover manager whose choice is unknown
  std::optional<UnsharedData> unshared = std::nullopt;  ///< nothing without a known common history
  std::optional<std::uint64_t> peak_connections = std::nullopt;
};

/// `leaders` counts all members that claim leadership now.
SplitAdvice advise_side(const SideEvidence& side, const SideEvidence& other, unsigned leaders);

/// "is receiving writes and has 2 replicas. It has ...", without the last full stop. The text becomes a
/// label, so growing numbers are rounded to one digit.
std::string describe_side(const SideEvidence& side, const SideEvidence& other, Fencing fencing);

/// The same evidence as one cell for each SideAspect. An unknown cell is empty, and so are all cells unless
/// both sides are leaders.
using SideCells = std::array<std::string, kSideAspectNames.size()>;
SideCells tabulate_side(const SideEvidence& side, const SideEvidence& other, Fencing fencing);

}  // namespace qw::signals
