#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/request_times.hpp"

/// Facts about DNS names. probes/signals/names decides which answers are stale.
namespace qw {

enum class NameRecordType : std::uint8_t { ipv4, ipv6, alias };

/// An address, or the target of the name's own CNAME.
struct NameRecord {
  NameRecordType type = NameRecordType::ipv4;
  std::string value;
  bool is_private = false;  ///< RFC 1918; an anonymous recording no longer has the address
};

/// A configured name, and what it should resolve to.
struct WatchedName {
  std::string name;
  Nanoseconds failover_budget{};
  bool alias_moves = false;  ///< a failover changes a CNAME rather than the address record
  bool follows = false;      ///< the name should resolve to the leader of another target
  std::string leader = {};   ///< empty if no single leader is known
  std::vector<NameRecord> leader_addresses = {};
  std::vector<NameRecord> other_addresses = {};  ///< of that target's other members
  std::uint32_t resolvers = 0;                   ///< how many are queried; 0 in older recordings
};

/// One server's latest answer for one name. Servers are queried less often than targets are probed, so the
/// same answer, with the same `asked`, appears in several rounds.
struct NameAnswer {
  std::string member;
  RequestTimes asked;
  std::string name;
  bool authoritative = false;
  bool exists = true;                    ///< false: NXDOMAIN
  std::vector<NameRecord> records = {};  ///< of all responses, if the server was queried repeatedly
  Nanoseconds shortest_ttl{};            ///< in the CNAME chain
  Nanoseconds longest_ttl{};
  std::optional<Nanoseconds> address_ttl = std::nullopt;
  /// From the SOA record of an authoritative server.
  std::string zone = {};
  std::optional<std::uint32_t> serial = std::nullopt;
};

}  // namespace qw
