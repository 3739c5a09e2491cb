#pragma once
#include <optional>
#include <string>
#include <vector>
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// The replies of Temporal's HTTP API. Times are by the server's clock. Errors: protocol, too_large.
namespace qw::wire {

/// Of /api/v1/system-info.
Result<std::string> parse_temporal_version(std::string_view body);

struct TemporalQueue {
  std::optional<std::uint64_t> waiting;  ///< approximate; nullopt: the server reports no statistics
  Nanoseconds oldest{};
  std::vector<WallTime> polls;  ///< the last of each worker
};
Result<TemporalQueue> parse_temporal_queue(std::string_view body);

struct TemporalWorkflows {
  std::vector<std::string> ids;  ///< unsanitized, for further requests
  bool more = false;
};
Result<TemporalWorkflows> parse_temporal_workflows(std::string_view body);

/// A pending task. A workflow that waits for a timer or a signal has none.
struct TemporalTask {
  bool activity = false;
  std::string queue;                    ///< of an activity, if reported
  std::optional<WallTime> waits_since;  ///< nullopt: started; in the future: a scheduled retry
  std::uint64_t attempt = 0;
  // Of an activity.
  std::optional<WallTime> active_at = std::nullopt;  ///< its last start or heartbeat, if a worker has it
  Nanoseconds backed_off{};                          ///< the sum of the intervals between its attempts so far
};
Result<std::vector<TemporalTask>> parse_temporal_tasks(std::string_view body);

}  // namespace qw::wire
