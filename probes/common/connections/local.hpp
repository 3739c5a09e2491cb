#pragma once
#include "probes/probe.hpp"

/// Systems that answer on this host alone. An answer has 16 MiB at most.
namespace qw::probes {

/// Whether an answer is whole; null: it is when the other side closes.
using IsWhole = bool (*)(std::string_view);

/// One question at a Unix socket; a path that begins with '@' is an abstract one.
Task<Result<std::string>> query_socket(const ProbeContext& context, std::string path, std::string question,
                                       IsWhole is_whole, SteadyTime deadline);

/// What a program prints, errors too. It is run without a shell and without our environment, and killed at
/// the deadline. The first word is its path.
Task<Result<std::string>> program_output(const ProbeContext& context, std::vector<std::string> words,
                                      SteadyTime deadline);

}  // namespace qw::probes
