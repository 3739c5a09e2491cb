#pragma once
#include <cstdint>
#include <string>

#include "probes/systems/redis/redis_connection.hpp"

namespace qw::probes {

/// A key and the number of its database.
struct RedisKey {
  std::string key;
  std::uint64_t database = 0;

  /// For labels and messages: the key in database 0, and otherwise "db1/KEY".
  std::string name() const;
  bool operator==(const RedisKey&) const = default;
};

/// One database, through a connection that all databases share.
class RedisDatabase {
 public:
  RedisDatabase(RedisConnection& connection, std::uint64_t number)
      : connection_(&connection), number_(number) {}

  /// As RedisConnection::exchange(). The same write selects the database and switches back to database 0.
  Task<Result<RedisExchange>> exchange(const RedisPipeline& pipeline, SteadyTime deadline) const;

 private:
  RedisConnection* connection_;
  std::uint64_t number_;
};

}  // namespace qw::probes
