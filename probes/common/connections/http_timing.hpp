#pragma once
#include <optional>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/net/http_client.hpp"

/// The measurements that every HTTP reply provides.
namespace qw::probes {

RoundTrip round_trip_of(const std::string& member, const net::HttpReply& reply);
/// From the Date header. Empty if there is none.
std::optional<ClockReading> clock_of(const std::string& member, const net::HttpReply& reply);

}  // namespace qw::probes
