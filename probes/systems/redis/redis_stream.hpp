#pragma once
#include <map>
#include <set>
#include "probes/common/listings/consumer_options.hpp"
#include "probes/systems/redis/redis_database.hpp"
#include "probes/systems/redis/wire/redis_stream.hpp"

namespace qw::probes {

/// The backlog of each group of one stream. It goes by ids: the server's own `lag` is NULL after a deletion,
/// and wrong after a fail-over.
class RedisStream {
 public:
  RedisStream(RedisKey key, QueueOptions options) : key_(std::move(key)), options_(std::move(options)) {}

  const RedisKey& key() const { return key_; }
  /// What cannot be read is a warning.
  Task<void> query(std::string member, RedisConnection& master, Facts& into, SteadyTime deadline);

 private:
  /// One group at one poll.
  struct Seen {
    wire::StreamInfo stream;
    wire::StreamGroup group;
    Backlog backlog;
    std::optional<wire::EntryId> oldest = std::nullopt;
    bool overtaken = false;  ///< unread entries were trimmed since the last probe
  };
  Task<Result<void>> query_groups(std::string member, RedisDatabase master, Facts& into, SteadyTime deadline);
  Task<Result<void>> count_waiting(Seen& now, RedisDatabase master, SteadyTime deadline);
  Task<Result<void>> query_pending(Seen& now, RedisDatabase master, SteadyTime deadline) const;
  std::optional<std::uint64_t> expect_waiting(const Seen& now) const;
  void count_lost(Seen& now) const;
  void note_end(wire::EntryId last);

  RedisKey key_;
  QueueOptions options_;
  std::map<std::string, Seen> before_;  ///< by group
  std::set<wire::EntryId> ends_;        ///< the last IDs of earlier polls, which are known without XRANGE
};

}  // namespace qw::probes
