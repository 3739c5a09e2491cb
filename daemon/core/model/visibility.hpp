#pragma once
#include <cstddef>

#include "daemon/core/model/round.hpp"

namespace qw {

/// Whether a probe timed out or had no route, which the daemon's own network may cause.
bool is_lost(const Error& error);

/// How many members one probe round could observe. The verdict, the placement and the outbox all read it.
/// A member that refuses connections is known to be down, and is not counted.
struct Visibility {
  std::size_t responding = 0;
  std::size_t lost = 0;
  std::size_t unreadable = 0;  ///< such as after a rejected login

  /// The round failed, or missed half of the members that may be running.
  bool is_blind() const { return lost + unreadable >= responding; }
  bool is_cut_off() const { return is_blind() && lost > 0; }
};
Visibility visibility_of(const Round& round);

}  // namespace qw
