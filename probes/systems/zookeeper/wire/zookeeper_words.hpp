#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// The responses of ZooKeeper and ClickHouse Keeper to four-letter words.
namespace qw::wire {

enum class ZookeeperMode : std::uint8_t { leader, follower, observer, standalone };

/// The answer to `srvr`.
struct ZookeeperState {
  /// Unset if the server is outside a quorum, and so serves no clients or only readers, or if it is a leader
  /// with leaderServes=no.
  std::optional<ZookeeperMode> mode;
  std::uint64_t zxid = 0;  ///< of the last transaction
  bool keeper = false;     ///< ClickHouse Keeper, whose zxid is a plain counter without an epoch
  std::optional<std::uint64_t> received = std::nullopt;  ///< requests since the server last joined a quorum
  std::uint64_t sent = 0;                                ///< replies, likewise
  std::uint64_t outstanding = 0;                         ///< requests without a reply
  bool operator==(const ZookeeperState&) const = default;
};
/// Errors: rejected, where the word is not allowed; protocol.
Result<ZookeeperState> parse_zookeeper_srvr(std::string_view text);

/// From a leader's response to `mntr`. The values are unset if the command is not allowed or omits them.
struct ZookeeperFollowers {
  std::optional<unsigned> voters;
  std::optional<unsigned> synced;  ///< voters that are in sync, excluding the leader
  std::optional<std::uint64_t> proposals = std::nullopt, commits = std::nullopt;  ///< since 3.6
  bool operator==(const ZookeeperFollowers&) const = default;
};
ZookeeperFollowers parse_zookeeper_mntr(std::string_view text);

struct ZookeeperTimes {
  std::optional<Nanoseconds> election_timeout;  ///< after which a follower gives up its leader
  std::optional<Nanoseconds> heartbeat_interval;
};
/// From the response to `conf`. The values are unset if the command is not allowed.
ZookeeperTimes parse_zookeeper_conf(std::string_view text);

struct ZookeeperEnsemble {
  struct Server {
    std::string address;  ///< of its quorum port; empty for an observer
    std::uint64_t group = 0;
    unsigned weight = 1;
  };
  std::optional<std::uint64_t> own_id;
  std::map<std::uint64_t, Server> servers;  ///< by ID
};
/// From the response to `conf`. Empty if the command is not allowed, and for more than 255 servers.
ZookeeperEnsemble parse_zookeeper_ensemble(std::string_view text);

}  // namespace qw::wire
