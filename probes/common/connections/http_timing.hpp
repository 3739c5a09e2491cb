#pragma once
#include <optional>
#include <string>

#include "daemon/model/facts.hpp"
#include "daemon/net/http_client.hpp"

/// What any reply over HTTP says besides its body.
namespace qw::probes {

RoundTrip round_trip_of(const std::string& member, const net::HttpReply& reply);
/// By its Date; nothing where it has none.
std::optional<ClockReading> clock_of(const std::string& member, const net::HttpReply& reply);

}  // namespace qw::probes
