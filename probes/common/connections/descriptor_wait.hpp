#pragma once
#include <boost/asio/posix/stream_descriptor.hpp>
#include "daemon/core/net/stream.hpp"

namespace qw::probes {

/// Registers the descriptor for one wait only, because a client library may replace it between waits.
/// `doing` is a literal for the error: "deadline exceeded while connecting". Errors have the step `request`;
/// a caller that is connecting applies an earlier one with Error::at().
Task<Result<void>> wait_for_descriptor(net::Net& net, int descriptor,
                                       asio::posix::stream_descriptor::wait_type what, SteadyTime deadline,
                                       std::string_view doing);

}  // namespace qw::probes
