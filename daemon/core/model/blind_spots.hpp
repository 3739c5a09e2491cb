#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/round.hpp"

namespace qw {

/// A part of a target that the daemon knows about, but cannot observe. The views show it beside the target's
/// state. Unlike a gap (warnings.hpp), it raises no alert and changes no series.
struct BlindSpot {
  enum class Kind : std::uint8_t {
    unlisted_replicas,
    unlisted_voters,
    silent_hosts,
    unknown_election_timeout,
    missing_permission,
    unverified_writes,
  };
  Kind kind{};
  std::string advice;  ///< sentences that say what is not observed, and how to change that

  std::string_view id() const;     ///< for the API: "unlisted_replicas"
  std::string_view title() const;  ///< in lower case: "unlisted replica"
  /// Many targets have it, because the write check is off by default.
  bool is_usual() const { return kind == Kind::unverified_writes; }
};

/// In the order of their kinds. Empty for a failed round.
std::vector<BlindSpot> blind_spots(const Round& round);

}  // namespace qw
