#include "probes/systems/mysql/mysql_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "daemon/core/base/text.hpp"
#include "probes/systems/mysql/mysql_errors.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

/// The applier's error, or else the receiver's. Empty if there is neither.
std::string describe_channel_error(const wire::SqlRow& row) {
  const bool is_of_applier = !row["last_sql_error"].empty();
  const auto whole = row[is_of_applier ? "last_sql_error" : "last_io_error"];
  if (whole.empty()) return "";
  const auto text = whole.substr(0, whole.find(". Query: "));
  const auto number = parse_uint64(row[is_of_applier ? "last_sql_errno" : "last_io_errno"]).value_or(0);
  const auto description = describe_mysql_error(number, text);
  return text.contains(kMysqlCheckTable) ? fmt::format("{}, in {}", description, kMysqlCheckTable)
                                         : description;
}

}  // namespace

ReplicationChannel read_mysql_channel(const wire::SqlRow& row) {
  // MySQL 8.0.22 renamed the columns; MariaDB did not.
  const auto either = [&row](std::string_view now, std::string_view before) {
    return row[now].empty() ? row[before] : row[now];
  };
  const auto time = [](std::string_view text) {
    return parse_uint64(text).transform(&wire::bounded_time<std::chrono::seconds>);
  };
  const auto port =
      static_cast<std::uint16_t>(parse_uint64(either("source_port", "master_port")).value_or(0));
  const auto uuid = either("source_uuid", "master_uuid"),
             receiver = either("replica_io_running", "slave_io_running");
  constexpr std::array<std::string_view, 3> kWaitsForBackup{
      "Waiting for backup lock", "Waiting for global read lock", "Waiting for commit lock"};
  const bool by_position = row["auto_position"] == "0";
  const auto applied =
      wire::parse_log_position(either("relay_source_log_file", "relay_master_log_file"),
                               either("exec_source_log_pos", "exec_master_log_pos"), kLogFileSpan);
  const auto received =
      wire::parse_log_position(either("source_log_file", "master_log_file"),
                               either("read_source_log_pos", "read_master_log_pos"), kLogFileSpan);
  return {.address = net::HostPort(sanitize(either("source_host", "master_host")), port).print(),
          .origin = sanitize(uuid.empty() ? row["master_server_id"] : uuid),
          .receives = receiver == "Yes",
          .applies = either("replica_sql_running", "slave_sql_running") == "Yes",
          .connecting = receiver != "Yes" && receiver != "No",
          .error = describe_channel_error(row),
          .behind = time(either("seconds_behind_source", "seconds_behind_master")),
          .delay = time(row["sql_delay"]),
          .name = sanitize(either("channel_name", "connection_name")),
          .log_position = by_position ? applied : std::nullopt,
          .has_until = !row["until_condition"].empty() && row["until_condition"] != "None",
          .received_position = by_position ? received : std::nullopt,
          .unapplied = received && received == applied ? std::optional<std::uint64_t>(0) : std::nullopt,
          .awaits_backup = std::ranges::contains(
              kWaitsForBackup, either("replica_sql_running_state", "slave_sql_running_state"))};
}

std::optional<std::uint64_t> MysqlState::count_unapplied() const {
  if (!gtids || received_gtids.empty()) return std::nullopt;
  const auto received =
      is_mariadb() ? wire::parse_mariadb_gtids("", received_gtids) : wire::parse_mysql_gtids(received_gtids);
  if (!received) return std::nullopt;
  return wire::count_unapplied_gtids(*received, *gtids);
}

std::string MysqlState::origin() const {
  return sanitize(values[is_mariadb() ? "server_id" : "server_uuid"]);
}

std::string MysqlState::identity() const {
  return fmt::format("{:016x}",
                     stable_hash(fmt::format("{} {} {} {} {} {}", origin(), values["aurora_server_id"],
                                             values["wsrep_node_name"], values["hostname"], values["port"],
                                             values["datadir"])));
}

}  // namespace qw::probes
