#pragma once
#include "daemon/core/model/facts.hpp"
#include "probes/wire/sql_row.hpp"

namespace qw::probes {

/// A server's response to one statement, with its times.
struct SqlAnswer {
  Result<wire::SqlRows> rows;  ///< or the server's error, which leaves the connection usable
  RequestTimes times;
  WallTime wall_sent, wall_received;

  void begin(const Clock& clock) {
    times.sent = clock.steady();
    wall_sent = clock.wall();
  }
  void end(const Clock& clock) {
    times.received = clock.steady();
    wall_received = clock.wall();
  }
  /// For a statement that read the server's clock. `since_1970` is in multiples of `unit`.
  void add_timing(const std::string& member, const std::string& method,
                  std::optional<std::uint64_t> since_1970, Nanoseconds unit, Facts& into) const {
    into.round_trips.push_back({.member = member,
                                .method = method,
                                .asked = times,
                                .value = times.received - times.sent,
                                .error = std::nullopt});
    if (!since_1970 || std::cmp_greater(*since_1970, std::chrono::years(200) / unit)) return;
    into.clocks.push_back({member, method + "_time", times, wall_sent, wall_received,
                           WallTime(unit * static_cast<std::int64_t>(*since_1970)), unit});
  }
};

}  // namespace qw::probes
