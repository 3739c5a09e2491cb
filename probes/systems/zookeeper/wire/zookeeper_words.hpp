#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/base/error.hpp"

/// What ZooKeeper and ClickHouse Keeper answer to their four-letter words.
namespace qw::wire {

enum class ZookeeperMode : std::uint8_t { leader, follower, observer, standalone };

/// The answer to `srvr`.
struct ZookeeperState {
  /// Nothing: it serves nobody, or only readers, as it belongs to no quorum at this moment; or it leads and
  /// leaves clients to the others (leaderServes=no).
  std::optional<ZookeeperMode> mode;
  std::uint64_t zxid = 0;  ///< of the last transaction
  bool keeper = false;     ///< ClickHouse's, whose transactions are counted through and carry no epoch
  bool operator==(const ZookeeperState&) const = default;
};
/// Errors: rejected, where the word is not allowed; protocol.
Result<ZookeeperState> parse_zookeeper_srvr(std::string_view text);

/// What a leader's answer to `mntr` has beyond that; nothing where that word is not allowed, or nobody says.
struct ZookeeperFollowers {
  std::optional<unsigned> voters;
  std::optional<unsigned> synced;  ///< voters that follow it, itself not among them
  bool operator==(const ZookeeperFollowers&) const = default;
};
ZookeeperFollowers parse_zookeeper_mntr(std::string_view text);

}  // namespace qw::wire
