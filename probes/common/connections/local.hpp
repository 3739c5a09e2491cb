#pragma once
#include "probes/probe.hpp"

/// Queries for systems that are reachable only on this host. A response has at most 16 MiB.
namespace qw::probes {

/// Whether a response is complete. If null, a response ends when the peer closes the connection.
using IsWhole = bool (*)(std::string_view);

/// Sends one request to a Unix socket. A path that starts with '@' names an abstract socket.
Task<Result<std::string>> query_socket(const ProbeContext& context, std::string path, std::string request,
                                       IsWhole is_whole, SteadyTime deadline);

/// A program's standard output and standard error. It runs without a shell and with an empty environment, and
/// is killed at the deadline. The first word is its path.
Task<Result<std::string>> program_output(const ProbeContext& context, std::vector<std::string> words,
                                         SteadyTime deadline);

}  // namespace qw::probes
