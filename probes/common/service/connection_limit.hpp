#pragma once

#include <cstdint>
#include <string>

#include "probes/common/readings.hpp"

namespace qw::probes {

/// The connections to one database or virtual host, or those of one login. A pool may be as large as its
/// limit, so a limit that is reached does not show that a client is refused.
struct ConnectionLimit {
  std::string name;
  std::uint64_t used = 0;
  std::uint64_t limit = 0;  ///< 0: none

  void report(const std::string& member, Facts& into) const {
    add_headroom(into, member, "connections", used, limit, name);
  }

  /// For a login, whose `kind` is "role" or "user". It is reported only if it has no connection left.
  void report_login(const std::string& member, const std::string& kind, Facts& into) const {
    if (used >= limit) add_headroom(into, member, "connections", used, limit, kind + " " + name);
  }
};

}  // namespace qw::probes
