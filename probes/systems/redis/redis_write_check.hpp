#pragma once
#include <cstdint>
#include <memory>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/redis/redis_connection.hpp"

namespace qw::probes {

/// What the write check knows about one node. It outlasts the check's connections.
struct RedisWrites {
  bool has_aof = false;
  std::uint16_t key_number = 0;  ///< in a Redis Cluster, of a key in one of the master's slots
  std::uint64_t changes = 0;     ///< that the node has acknowledged since its last poll
};

/// Changes a key only if the node has an append-only file. Otherwise no write reaches the disk, so a SET that
/// changes nothing passes through all that can refuse or delay a client's write.
Task<CheckResult> check_redis_write(std::shared_ptr<RedisConnection> connection,
                                    std::shared_ptr<RedisWrites> node, SteadyTime deadline);

}  // namespace qw::probes
