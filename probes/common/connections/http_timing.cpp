#include "probes/common/connections/http_timing.hpp"

#include "daemon/core/base/http_date.hpp"

namespace qw::probes {

/// The server's processing time is unknown, so the measurement has no error bound.
RoundTrip round_trip_of(const std::string& member, const net::HttpReply& reply) {
  return {.member = member,
          .method = "http",
          .asked = {.sent = reply.sent, .received = reply.received},
          .value = reply.received - reply.sent,
          .error = std::nullopt};
}

std::optional<ClockReading> clock_of(const std::string& member, const net::HttpReply& reply) {
  const auto date = parse_http_date(reply.date);
  if (!date) return std::nullopt;
  return ClockReading{.member = member,
                      .source = "http_date",
                      .asked = {.sent = reply.sent, .received = reply.received},
                      .local_sent = reply.wall_sent,
                      .local_received = reply.wall_received,
                      .remote = *date,
                      .resolution = std::chrono::seconds(1)};
}

}  // namespace qw::probes
