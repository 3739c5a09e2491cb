#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>
#include "daemon/core/base/time.hpp"
#include "probes/wire/resp.hpp"

/// The replies about Redis Streams. Errors: protocol.
namespace qw::wire {

/// Milliseconds, by the server's clock unless the producer chooses ids, and a number within them.
using EntryId = std::pair<std::uint64_t, std::uint64_t>;
std::optional<EntryId> parse_entry_id(std::string_view text);
std::string print_entry_id(EntryId id);
/// The least id beyond this one: Redis 6.0 has no open ranges.
std::string entry_id_after(EntryId id);

/// The age of a timestamp in milliseconds, given the reply to TIME. Nothing for a number that is no timestamp
/// because it lies before 2017 or days ahead, such as an ID that a producer chose.
std::optional<Nanoseconds> age_at(std::uint64_t milliseconds, const RespValue& time);

struct StreamInfo {
  std::uint64_t length = 0;
  std::optional<EntryId> first;  ///< nothing: it is empty
  EntryId last;                  ///< that was ever added
  // Since Redis 7.
  std::optional<std::uint64_t> added;
  std::optional<EntryId> deleted;  ///< the highest that XDEL took
};
Result<StreamInfo> read_stream_info(const RespValue& reply);

struct StreamGroup {
  std::string name;  ///< as it is, for further commands
  std::uint64_t consumers = 0, pending = 0;
  EntryId delivered;
  std::optional<std::uint64_t> read;  ///< since Redis 7; wrong by a constant after a fail-over
};
Result<std::vector<StreamGroup>> read_stream_groups(const RespValue& reply);

struct StreamConsumers {
  std::uint64_t active = 0;
  std::uint64_t free = 0;  ///< active, and without pending entries
};
/// Counts the consumers in XINFO CONSUMERS that were active within this time.
std::optional<StreamConsumers> count_stream_consumers(const RespValue& reply, Nanoseconds within);

struct PendingEntry {
  EntryId id;
  std::string holder;
  Nanoseconds held{};
  std::uint64_t deliveries = 0;  ///< 0 if `is_rejected`, which overwrites the count
  bool is_rejected = false;      ///< a worker has given it up for good, with XNACK FATAL
};
Result<std::vector<PendingEntry>> read_pending_entries(const RespValue& reply);

struct StreamEntry {
  EntryId id;
  std::vector<RespValue> fields;  ///< names and values in turns
};
struct StreamPage {
  std::vector<StreamEntry> entries;
  std::size_t bytes = 0;  ///< about as many were sent
};
Result<StreamPage> read_stream_page(RespValue reply);

}  // namespace qw::wire
