#pragma once
#include "probes/systems/redis/redis_database.hpp"
#include "probes/systems/redis/wire/redis_stream.hpp"

namespace qw::probes {

/// Reads the entries of a stream in pages that hold up neither the server nor the loop.
class RedisEntries {
 public:
  /// Reads the entries after `after`, up to `last`.
  RedisEntries(RedisDatabase master, std::string key, wire::EntryId after, wire::EntryId last)
      : master_(master), key_(std::move(key)), after_(after), last_(last) {}

  bool at_end() const { return after_ >= last_; }
  wire::EntryId place() const { return after_; }
  /// The first page has one entry.
  Task<Result<wire::StreamPage>> next(SteadyTime deadline);

 private:
  RedisDatabase master_;
  std::string key_;
  wire::EntryId after_, last_;
  std::size_t count_ = 1;
};

}  // namespace qw::probes
