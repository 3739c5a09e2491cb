#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

/// Parsers for the text values that PostgreSQL returns.
namespace qw::wire {

/// A position in the write-ahead log, "16/B374D848": the upper and the lower 32 bits.
std::optional<std::uint64_t> parse_lsn(std::string_view text);

/// The timeline in the name of a segment of the log, "000000020000000000000003".
std::optional<std::uint32_t> timeline_of_segment(std::string_view name);

/// Where a history left an older timeline: up to `position` both are the same.
struct TimelineSwitch {
  std::uint32_t timeline = 0;  ///< the one that was left
  std::uint64_t position = 0;
  bool operator==(const TimelineSwitch&) const = default;
};

/// A timeline's history file, oldest switch first: "1\t0/3000688\tno recovery target specified". Errors:
/// protocol; more than 1000 switches: too_large.
Result<std::vector<TimelineSwitch>> parse_timeline_history(std::string_view text);

struct DatabaseConnections {
  std::uint64_t used = 0;
  std::uint64_t limit = 0;
  std::string_view name;  ///< refers to the parsed text
  bool operator==(const DatabaseConnections&) const = default;
};

/// A database's connections, their limit and its name, which can contain spaces: "18 20 shop".
std::optional<DatabaseConnections> parse_database_connections(std::string_view text);

/// A subscription's counters in pg_stat_subscription_stats.
struct SubscriptionErrors {
  std::uint64_t id = 0;
  bool enabled = false;
  bool disables_on_error = false;
  bool is_copying = false;  ///< a worker is copying one of its tables
  std::uint64_t apply_errors = 0;
  std::uint64_t copy_errors = 0;
  std::string name;
};

/// Reads up to 64 lines with those fields in order, such as "16390 1 0 1 0 25 orders". Skips invalid lines.
std::vector<SubscriptionErrors> parse_subscription_errors(std::string_view text);

}  // namespace qw::wire
