#pragma once
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "daemon/core/model/requirements.hpp"

namespace qw {

/// The longest that the daemon waits for fresh probe rounds.
inline constexpr Nanoseconds kMaxStopCheckWait = std::chrono::seconds(90);
inline constexpr std::size_t kMaxStopReportBytes = 8U << 20U;
inline constexpr std::size_t kMaxCallerNames = 64;

Result<void> validate_stop_hosts(std::span<const std::string> hosts);

/// The response of /api/v1/ok-to-stop.
struct StopReport {
  struct Host {
    bool known = false;
    std::set<std::string> members;  ///< "SYSTEM TARGET MEMBER"
  };
  std::map<std::string, Host> hosts;
  std::map<TargetId, StopOutcome> clusters;
  std::set<TargetId> unaffected;

  StopAnswer answer() const;
  std::string json() const;
  std::string text() const;
  static Result<StopReport> parse(std::string_view body);
};

}  // namespace qw
