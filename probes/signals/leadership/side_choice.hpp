#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/split_advice.hpp"

/// Decides which side of a split brain to keep. The order of the leaders is no evidence, because a mistaken
/// promotion also produces the newer epoch.
namespace qw::signals {

struct SideEvidence {
  enum class State : std::uint8_t { unreachable, leading, stopped, following };
  /// A single change can be maintenance, such as ANALYZE, so only `steady` shows where the clients are.
  enum class Traffic : std::uint8_t { unknown, idle, occasional, steady };

  State state = State::unreachable;
  ClientWrites since_fork = ClientWrites::possible;
  Traffic traffic = Traffic::unknown;
  std::optional<bool> has_followers = false;  ///< nothing if a follower does not name its leader
  /// Whether the failover manager names this side. Nothing if the target has no manager.
  std::optional<bool> is_named = std::nullopt;
  std::optional<bool> holds_lock = std::nullopt;
  bool has_log = true;  ///< false for a leader that reports no data, such as an application or a resource
};

/// `leaders` counts all members that claim leadership now.
SplitAdvice advise_side(const SideEvidence& side, const SideEvidence& other, unsigned leaders);

/// "is receiving writes and has replicas". It contains no number, because it becomes a label.
std::string describe_side(const SideEvidence& side, Fencing fencing);

}  // namespace qw::signals
