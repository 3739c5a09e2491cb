#pragma once
#include <cstdint>
#include <optional>

#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Finds out whether a server's data has changed between two polls. The WAL position cannot show that,
/// because checkpoints and hint bits advance it too.
class PostgresWrites {
 public:
  /// `has_write_check`: this daemon's write check has a session on the server.
  ClientWrites observe(const PostgresSaid& server, bool has_write_check);

 private:
  /// Whether clients can have caused a transaction that ended since the previous poll.
  ClientWrites find_author(const PostgresSaid& server, bool has_write_check);

  std::optional<std::uint64_t> sessions_, idle_clients_;
  bool were_clients_idle_ = false;
  bool has_background_rows_ = false;  ///< since it was a standby
  std::optional<std::uint64_t> transactions_;
  /// The changed rows while it was a standby. Nothing once they have grown.
  std::optional<std::uint64_t> rows_as_standby_;
  std::uint64_t started_ = 0;
  bool was_standby_ = false, had_write_check_ = false;
};

}  // namespace qw::probes
