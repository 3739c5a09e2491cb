#pragma once
#include <boost/asio/posix/stream_descriptor.hpp>
#include "daemon/net/stream.hpp"

namespace qw::probes {

/// Lends a descriptor to the loop for one wait: a client library may close it and open another between two.
/// `doing` is a literal for the error: "deadline exceeded while connecting".
Task<Result<void>> wait_for_descriptor(net::Net& net, int descriptor,
                                       asio::posix::stream_descriptor::wait_type what, SteadyTime deadline,
                                       std::string_view doing);

}  // namespace qw::probes
