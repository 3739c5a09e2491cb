#pragma once
#include <boost/asio/ip/address.hpp>
#include <optional>

#include "daemon/core/net/udp.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Where a clock is asked. A name with several addresses is several clocks, each with an offset of its own,
/// so whoever was asked once is asked again for as long as the name leads there.
struct ClockPlace {
  net::HostPort name;
  std::optional<boost::asio::ip::address> address = std::nullopt;
};

/// Asks one question by UDP. As packets get lost, it is asked up to `tries` times, when no answer has come in
/// a part of the time; each time from a port of its own, so that a late answer is never taken for that to the
/// later question. `question.to` is filled here. `at` must outlive the task.
Task<Result<net::UdpAnswer>> ask_clock(const ProbeContext& context, ClockPlace& at, net::UdpQuestion question,
                                       SteadyTime deadline, int tries = 3);

/// Nobody can guess it, so nobody who does not see the question can answer it.

}  // namespace qw::probes
