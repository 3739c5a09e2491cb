#include "probes/systems/mysql/mysql_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "probes/common/service/disk_errors.hpp"

namespace qw::probes {
namespace {

struct MysqlErrorMeaning {
  std::array<std::uint64_t, 5> numbers;  ///< unused places are 0
  std::string_view words;
};

// MySQL and MariaDB agree on the numbers below 1900. From 1900 to 1999 they are MariaDB's, and from 3000
// MySQL's. The client library's numbers, from 2000, come from a replica's connection to its source.
constexpr MysqlErrorMeaning kMysqlErrorMeanings[] = {
    // Connections
    {{1040, 1203}, "too many connections"},
    {{1045, 1698}, "access denied, check the user and the password"},
    {{1129}, "the host is blocked after too many connection errors"},
    {{1130}, "the host is not allowed to connect"},
    {{1153, 2020}, "a packet is larger than max_allowed_packet"},
    {{1158, 1159, 1160, 1161}, "a network read or write failed"},
    {{1226}, "the user has exceeded a resource limit"},
    {{2002, 2003}, "cannot connect to the source"},
    {{2005}, "cannot resolve the source's host name"},
    {{2006, 2013}, "the connection to the source was lost"},
    {{2026}, "the TLS connection to the source failed"},
    {{2059, 2061}, "the authentication plugin failed, and may require TLS or the source's public key"},
    {{3159}, "the source requires TLS"},
    // Binary logs and relay logs
    {{1236, 13114}, "the source cannot send the requested binary log, which may be purged, reset or damaged"},
    {{1534, 1598}, "cannot write to the binary log"},
    {{1590, 13119}, "the source has logged an incident, so changes may be missing"},
    {{1593, 13117}, "fatal replication error, such as a duplicate server ID"},
    {{1594, 13121}, "cannot read the relay log"},
    {{1595, 13122}, "cannot write to the relay log"},
    {{1597, 13120}, "a command on the source failed"},
    {{1743}, "an event has a wrong checksum"},
    {{1775}, "the server has run out of GTIDs"},
    {{1872, 13124}, "cannot initialize the replication metadata"},
    {{1950}, "a GTID is out of order, and gtid_strict_mode is on"},
    // Rows and schemas
    {{1007}, "the database already exists"},
    {{1008, 1049}, "unknown database"},
    {{1022, 1062, 1586}, "duplicate key"},
    {{1032}, "the row to change does not exist"},
    {{1048, 1364}, "a required column has no value"},
    {{1050}, "the table already exists"},
    {{1051, 1146}, "the table does not exist"},
    {{1054, 1091}, "unknown column or index"},
    {{1060, 1061}, "the column or index already exists"},
    {{1064}, "syntax error"},
    {{1136}, "the table has a different number of columns"},
    {{1264, 1265, 1292, 1366, 1406}, "a value does not fit its column"},
    {{1216, 1217, 1451, 1452}, "a foreign key constraint fails"},
    {{1396}, "an operation on a user account failed"},
    {{1644}, "a trigger or stored routine raised an error"},
    {{1677, 13146}, "a column has a different type on the source"},
    {{1044, 1142, 1143, 1227}, "the user lacks a privilege"},
    // The state of the server
    {{3, 1026}, "cannot write to a file"},
    {{1021}, "the disk is full"},
    {{1030, 1297}, "the storage engine failed"},
    {{1036}, "the table is read-only"},
    {{1037, 1041}, "out of memory"},
    {{1047}, "the server is not ready, as on a Galera node outside the primary component"},
    {{1053}, "the server is shutting down"},
    {{1114}, "the table is full"},
    {{1180}, "the commit failed"},
    {{1205}, "lock wait timeout exceeded"},
    {{1213, 3101}, "a deadlock or a conflict with another transaction"},
    {{1290, 1792, 1836, 1874}, "the server or the transaction is read-only"},
    {{1317, 1927, 1969}, "the statement was killed or timed out"},
    {{1637}, "too many concurrent transactions"},
    {{1881}, "innodb_force_recovery is set"},
    {{3100}, "a replication plugin rejected the commit"},
    {{3796, 3797}, "the group cannot provide the required consistency"}};

std::string_view mysql_error_words(std::uint64_t number) {
  const auto* const meaning = std::ranges::find_if(kMysqlErrorMeanings, [number](const auto& candidate) {
    return number != 0 && std::ranges::count(candidate.numbers, number) > 0;
  });
  return meaning == std::end(kMysqlErrorMeanings)
             ? "the server's message is withheld, because it may quote data"
             : meaning->words;
}

}  // namespace

std::string describe_mysql_error(std::uint64_t number, std::string_view text) {
  const auto disk = disk_error_in(text);
  return fmt::format("error {}: {}{}", number, mysql_error_words(number),
                     disk.empty() ? "" : fmt::format(" ({})", disk));
}

bool is_mysql_denial(const Error& error) {
  constexpr std::array<std::string_view, 4> kDenials{"1044", "1142", "1143", "1227"};
  return std::ranges::contains(kDenials, error.code());
}

}  // namespace qw::probes
