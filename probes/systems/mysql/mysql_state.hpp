#pragma once
#include "probes/common/connections/sql_answer.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/mysql/wire/mysql_gtid.hpp"

namespace qw::probes {

inline constexpr std::string_view kMysqlCheckTable = "quorumwatch.write_check";

/// One row of SHOW REPLICA STATUS. The error has its number and fixed words, and names no table except
/// kMysqlCheckTable.
ReplicationChannel read_mysql_channel(const wire::SqlRow& row);

/// What one server reported in a poll.
struct MysqlState {
  wire::SqlRow values;  ///< global variables and status, by their names in lower case
  std::optional<wire::Gtids> gtids = std::nullopt;  ///< nothing: the server has no GTIDs
  /// These three are absent if a privilege is missing.
  std::optional<std::vector<ReplicationChannel>> channels = std::nullopt;
  std::optional<wire::SqlRows> group = std::nullopt;
  std::optional<Nanoseconds> aurora_lag = std::nullopt;
  std::optional<std::uint64_t> committing =
      std::nullopt;  ///< transactions that have a GTID but are not committed
  std::optional<std::uint64_t> log_position = std::nullopt;  ///< the end of its binary log
  std::string received_gtids = {};                           ///< of its last channel
  Facts other_facts = {};                                    ///< its round trip, its clock and warnings

  bool is_on(std::string_view name) const {
    return !values[name].empty() && values[name] != "OFF" && values[name] != "0";
  }
  bool is_mariadb() const { return values["server_uuid"].empty(); }
  bool is_aurora() const { return !values["aurora_server_id"].empty(); }
  /// Amazon RDS, Cloud SQL or Azure Database.
  bool is_managed() const {
    return is_aurora() || values["datadir"].starts_with("/rdsdbdata/") ||
           values["version"].contains("-google") || values["version"].contains("-azure");
  }
  bool is_galera() const { return is_on("wsrep_on") && values["wsrep_provider"] != "none"; }
  bool is_grouped() const { return !values["group_replication_group_name"].empty(); }
  /// All members write by design.
  bool has_no_leader() const {
    return is_galera() || (is_grouped() && !is_on("group_replication_single_primary_mode"));
  }
  bool is_writable() const { return !is_on("read_only") && !is_on("innodb_read_only"); }
  bool follows_by_position() const {
    return channels && std::ranges::any_of(
                           *channels, [](const auto& channel) { return channel.log_position.has_value(); });
  }
  /// MySQL 8.0.26 added a plugin whose variable names have "source" instead of "master".
  std::string semi_sync_name(std::string_view suffix) const {
    const bool renamed = !values["rpl_semi_sync_source_enabled"].empty();
    return std::string(renamed ? "rpl_semi_sync_source_" : "rpl_semi_sync_master_").append(suffix);
  }
  /// The transactions in the relay log of its last channel. Nothing without GTIDs.
  std::optional<std::uint64_t> count_unapplied() const;
  /// The server's ID in the GTIDs of its transactions.
  std::string origin() const;
  /// Unique among servers, although Galera nodes share a server_id and Aurora nodes a server_uuid.
  std::string identity() const;
};
using MysqlAnswer = Answer<MysqlState>;

}  // namespace qw::probes
