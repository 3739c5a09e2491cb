#pragma once
#include "probes/common/locks/locks.hpp"
#include "probes/systems/redis/redis_connection.hpp"

namespace qw::probes {

/// Locks of Redis: keys that run out, whose value names the holder (SET NX PX), or whose field does
/// (Redisson).
class RedisLocks final : public LockStore {
 public:
  struct Master {
    std::string name;
    RedisConnection* connection = nullptr;  ///< null: nobody, or more than one, leads for the key
  };
  RedisLocks(std::function<Master(std::string_view key)> master_of, std::uint64_t database)
      : master_of_(std::move(master_of)), database_(database) {}

  Task<Result<Grant>> read(std::string name, SteadyTime deadline) override;
  Task<Result<void>> take_and_release(std::string name, SteadyTime deadline) override;

 private:
  std::function<Master(std::string_view)> master_of_;
  std::uint64_t database_;
};

}  // namespace qw::probes
