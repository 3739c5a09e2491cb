#pragma once
#include <cstdint>
#include <string>

#include "probes/common/readings.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {

/// The connections to one database or virtual host, or those of one login.
struct ConnectionLimit {
  std::string name;
  std::uint64_t used = 0;
  std::uint64_t limit = 0;  ///< 0: none

  /// Adds the headroom, and a refusal if there is none. `essential`: no other member can take the clients.
  void report(const std::string& member, const RequestTimes& times, const std::string& kind, bool essential,
              Facts& into) const {
    add_headroom(into, member, "connections", used, limit, name);
    if (limit == 0 || used < limit) return;
    into.service.push_back(reported_refusal(member, times, Operation::read, essential,
                                            "new connections to the " + kind + " " + name +
                                                " fail: its limit of " + std::to_string(limit) +
                                                " is reached"));
    into.service.back().partial = true;
  }

  /// Adds a limited refusal if a login, such as a user or a role, has no connection left.
  void report_login(const std::string& member, const RequestTimes& times, const std::string& kind,
                    Facts& into) const {
    if (limit == 0 || used < limit) return;
    into.service.push_back(reported_refusal(member, times, Operation::read, /*essential=*/false,
                                            "new connections of the " + kind + " " + name +
                                                " fail: its limit of " + std::to_string(limit) +
                                                " is reached"));
    into.service.back().limited = true;
  }
};

}  // namespace qw::probes
