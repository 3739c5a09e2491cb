#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "daemon/base/time.hpp"
#include "daemon/model/request_times.hpp"

/// Facts about locks: keys of Consul, etcd and Redis, and Leases of Kubernetes (see facts.hpp).
namespace qw {

/// What the keeper of a lock says of it. A lock that could not be read gives no fact.
struct Grant {
  std::string scope;   ///< the lock's name
  std::string member;  ///< the keeper
  RequestTimes asked;
  std::string holder = {};  ///< as people know it; empty: the lock is free
  std::string tenure = {};  ///< tells one hold from the next, also where the holder's name is the same
  /// It rises with each change of hands, as long as `lineage` stays; nothing: the store has no such number.
  std::optional<std::uint64_t> token = std::nullopt;
  std::string lineage = {};   ///< changes when the lock is deleted and made again
  bool token_counts = false;  ///< the token rises by exactly one with each change of hands
  /// How long a hold lasts without a renewal; nothing: for ever, or it is not told.
  std::optional<Nanoseconds> ttl = std::nullopt;
  /// How much of that is left at least, where the keeper itself ends a hold.
  std::optional<Nanoseconds> left = std::nullopt;
  /// How long the keeper gives it to nobody after a hold has run out; nothing: the store knows no delay.
  std::optional<Nanoseconds> delay = std::nullopt;
  /// The last renewal by the holder's clock, where a record outlives its holder. Only its changes count.
  std::optional<WallTime> renewed = std::nullopt;
  /// How long ago that was by the keeper's clock. Two clocks are in it: it raises no alert.
  std::optional<Nanoseconds> age = std::nullopt;
  bool released = false;      ///< the holder before gave it back
  bool handing_over = false;  ///< this holder was told to let it run out
  /// Whether this or an earlier run of the daemon has seen a live holder; unset in older recordings.
  std::optional<bool> seen_held = std::nullopt;
  /// Hash of the key's value, if the value may name the holder but must not be shown; otherwise empty.
  std::string value_hash = {};
};

/// What a member of an application says, beside what the keeper of its lock said last.
struct LockClaim {
  std::string member;
  std::string scope;  ///< the lock's name
  RequestTimes asked;
  bool leads = false;
  /// Whether the keeper names it as the holder; nothing: the lock is not read, or the names do not compare.
  std::optional<bool> holds = std::nullopt;
  RequestTimes lock_asked = {};  ///< when the keeper was asked
  std::string holder = {};       ///< empty: the lock is free
  std::optional<Nanoseconds> ttl = std::nullopt;
};

}  // namespace qw
