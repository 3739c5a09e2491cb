#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/history/journal/incident_index.hpp"

namespace qw::journal {

struct IncidentDetails {
  IncidentRecord record;
  /// Its problems, alerts and causes with their updates and ends, and hints from that time, in journal order.
  std::vector<Event> events = {};
  bool truncated = false;  ///< later events were left out
};

struct FoundIncidents {
  std::vector<IncidentRecord>
      latest;  ///< of the files that were read, newest first; empty if `wanted` was found
  std::optional<IncidentDetails> wanted;
  std::string warning;
};

/// Reads the journal's files in `folder`, which may be empty, and the `recent` events that are not in them.
/// `id` is as for IncidentIndex::find(), or empty. Only the files of that incident's time are read, and
/// `known`, its record in a running daemon, saves the search for them. Blocks. Errors: as read_journal().
Result<FoundIncidents> read_incidents(const std::string& folder, std::span<const Event> recent,
                                      std::string_view id,
                                      std::optional<IncidentRecord> known = std::nullopt);

}  // namespace qw::journal
