#pragma once
#include <cstdint>
#include <memory>
#include <utility>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/redis/redis_connection.hpp"

namespace qw::probes {

/// The write check's connection to one master.
class RedisWriter {
 public:
  explicit RedisWriter(RedisConnection connection) : connection_(std::move(connection)) {}
  static Task<CheckResult> write(std::shared_ptr<RedisWriter> self, SteadyTime deadline);
  /// The writes that the master has acknowledged since the last call.
  std::uint64_t take_writes() { return std::exchange(writes_, 0); }

 private:
  RedisConnection connection_;
  std::uint16_t key_number_ = 0;  ///< in a Redis Cluster, of a key in one of the master's slots
  std::uint64_t writes_ = 0;
};

}  // namespace qw::probes
