#pragma once
#include "probes/common/locks/locks.hpp"
#include "probes/systems/redis/redis_connection.hpp"

namespace qw::probes {

/// Redis locks: expiring keys whose value (SET NX PX) or hash field (Redisson) names the holder.
class RedisLocks final : public LockStore {
 public:
  struct Master {
    std::string name;
    RedisConnection* connection = nullptr;  ///< null unless the key has exactly one master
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
