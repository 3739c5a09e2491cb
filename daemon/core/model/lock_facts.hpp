#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "daemon/core/base/secret.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/request_times.hpp"

/// Facts about locks: keys of Consul, etcd and Redis, and Leases of Kubernetes (see facts.hpp).
namespace qw {

/// The state of a lock in its store. A lock that could not be read has no fact.
struct Grant {
  std::string scope;   ///< the lock's name
  std::string member;  ///< the store's member that was queried
  RequestTimes asked;
  std::string holder = {};  ///< a display name; empty if the lock is free
  std::string tenure = {};  ///< distinguishes successive holds, even by the same holder
  /// Increases with each new holder within one `lineage`. Unset if the store has no such number.
  std::optional<std::uint64_t> token = std::nullopt;
  std::string lineage = {};   ///< changes when the lock is deleted and created again
  bool token_counts = false;  ///< the token increases by exactly one with each new holder
  /// How long a hold lasts without a renewal. Unset if unlimited or unknown.
  std::optional<Nanoseconds> ttl = std::nullopt;
  /// A lower bound of the remaining TTL, if the store itself ends a hold.
  std::optional<Nanoseconds> left = std::nullopt;
  /// How long the lock cannot be acquired after a hold has expired. Unset if the store has no lock delay.
  std::optional<Nanoseconds> delay = std::nullopt;
  /// The last renewal by the holder's clock, where a record outlives its holder. Only its changes count.
  std::optional<WallTime> renewed = std::nullopt;
  /// The age of `renewed` by the store's clock. It depends on two clocks, so it raises no alert.
  std::optional<Nanoseconds> age = std::nullopt;
  bool released = false;      ///< the previous holder released the lock
  bool handing_over = false;  ///< the holder was instructed to let the lock expire
  /// Whether this or an earlier run of the daemon has seen a live holder; unset in older recordings.
  std::optional<bool> seen_held = std::nullopt;
  /// The start of the key's value. It may name the holder, but may also release the lock, so it is neither
  /// shown nor recorded.
  Secret value = {};
};

/// The role that a member of an application reports, and the last known state of its lock.
struct LockClaim {
  std::string member;
  std::string scope;  ///< the lock's name
  RequestTimes asked;
  bool leads = false;
  /// Whether the member holds the lock. Unset if the lock was not read or the names are not comparable.
  std::optional<bool> holds = std::nullopt;
  RequestTimes lock_asked = {};  ///< when the lock was read
  std::string holder = {};       ///< empty: the lock is free
  std::optional<Nanoseconds> ttl = std::nullopt;
  std::string instance = {};  ///< the name under which the member acquires the lock; not recorded
};

}  // namespace qw
