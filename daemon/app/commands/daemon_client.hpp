#pragma once
#include <cstddef>
#include <expected>
#include <iosfwd>
#include <set>
#include <string>

#include "daemon/app/commands/flags.hpp"

namespace qw {

inline constexpr std::size_t kMaxDaemonResponseBytes = 16U << 20U;
inline constexpr Nanoseconds kDaemonTimeout = std::chrono::seconds(10);

struct DaemonResponse {
  std::string url;  ///< of the daemon, without the requested path
  std::string body;
};

/// Sends a GET request to the daemon at --web.listen-address or $QUORUMWATCH_URL, by default on this host.
/// Blocks. On failure, prints the reason to `err` and returns the exit code.
std::expected<DaemonResponse, int> query_daemon(const Flags& flags, const std::string& path,
                                                std::ostream& err, Nanoseconds timeout = kDaemonTimeout,
                                                const std::set<unsigned>& statuses = {200});

}  // namespace qw
