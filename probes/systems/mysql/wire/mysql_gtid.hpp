#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>
#include "daemon/core/base/error.hpp"

namespace qw::wire {

/// MySQL lists intervals per server. MariaDB lists only the last number of each server in a domain.
struct GtidRange {
  std::string origin;       ///< server_uuid or server_id
  std::string stream;       ///< tag or domain
  std::uint64_t first = 0;  ///< 0 in MariaDB
  std::uint64_t last = 0;
  bool applied = false;  ///< from gtid_slave_pos
};
using Gtids = std::vector<GtidRange>;

/// MySQL's gtid_executed: "uuid:1-5:7:tag:1-2,uuid:1". Errors: protocol, too_large.
Result<Gtids> parse_mysql_gtids(std::string_view executed);
/// MariaDB's gtid_binlog_state and gtid_slave_pos: "0-1-9,0-2-12". Errors: protocol, too_large.
Result<Gtids> parse_mariadb_gtids(std::string_view logged, std::string_view applied);
/// How many transactions `received` has beyond the last one that `applied` has of the same server or domain.
std::uint64_t count_unapplied_gtids(const Gtids& received, const Gtids& applied);
/// The number of GTIDs of one server in MySQL's gtid_owned: "uuid:8#38:7#39,uuid:1#40".
std::uint64_t count_owned_gtids(std::string_view owned, std::string_view uuid);
/// "binlog.000012" and "158" as the file's number times `file_span`, plus the offset. Nothing if either is
/// invalid or too large.
std::optional<std::uint64_t> parse_log_position(std::string_view file, std::string_view offset,
                                                std::uint64_t file_span);

}  // namespace qw::wire
