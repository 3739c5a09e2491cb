#pragma once
#include <array>

#include "probes/common/bookmarks.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/systems/redis/redis_database.hpp"

namespace qw::probes {

/// The backlog of a list that is used as a queue. Redis keeps no counters for a list, and libraries differ in
/// which end they push to, so both ends are watched: producers change only one of them.
class RedisList {
 public:
  RedisList(const ProbeContext& context, RedisKey key, QueueOptions options);

  const RedisKey& key() const { return key_; }
  /// A failure is reported as a warning.
  Task<void> query(std::string member, RedisConnection& master, Facts& into, SteadyTime deadline);

 private:
  /// The list at one probe. Wall time, because it outlasts a restart.
  struct Snapshot {
    std::uint64_t length = 0;
    std::array<std::uint64_t, 2> ends{};  ///< hashes
    WallTime at;
  };
  Result<Backlog> read(const RedisExchange& replies);
  void restore();
  void store(Nanoseconds unmoved);

  RedisKey key_;
  QueueOptions options_;
  Bookmarks bookmarks_;
  bool has_existed_ = false;
  Snapshot last_;
  Snapshot moved_;  ///< at the last progress, or when the list was first seen with elements
  std::array<WallTime, 2> ends_since_{};
};

}  // namespace qw::probes
