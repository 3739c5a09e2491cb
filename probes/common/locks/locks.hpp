#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "probes/common/locks/lock_holders.hpp"
#include "probes/probe.hpp"

/// Lock monitoring, for all systems that store locks.
namespace qw::probes {

extern const MetricFamily kLockCanaryAttempts, kLockCanaryFailures, kLockCanarySeconds, kLockCanaryUp,
    kLockUnreadable;

class LockHistory;

struct LockOptions {
  std::vector<std::string> names;
  std::optional<Nanoseconds> canary_interval;  ///< empty: no canary
  std::string canary_prefix = "quorumwatch/canary/";
  std::uint64_t database = 0;  ///< Redis only
};
/// Declares `locks` and `lock_canary` and reads them. `locks`: a sentence for the reference.
LockOptions read_lock_options(config::Fields& fields, std::string_view locks);
/// Reports names under `key` that are empty, too many or duplicated.
void check_lock_names(config::Fields& fields, std::string_view key, const std::vector<std::string>& names);

/// Access to one system's locks during one poll.
class LockStore {
 public:
  virtual ~LockStore() = default;
  /// Fills all fields except the scope. A missing permission is ErrorKind::rejected.
  virtual Task<Result<Grant>> read(std::string name, SteadyTime deadline) = 0;
  /// Acquires and releases a lock that no other client uses. A lock that a failure leaves behind expires.
  virtual Task<Result<void>> take_and_release(std::string name, SteadyTime deadline);
};

/// The configured locks and the lock canary of one target.
class Locks {
 public:
  Locks(const ProbeContext& context, LockOptions options);

  bool any() const { return !options_.names.empty() || options_.canary_interval; }
  /// Adds a grant for each lock that can be read, a warning for the others, and the readings of the canary.
  Task<void> query(LockStore& store, const Clock& clock, Facts& into, SteadyTime deadline);
  /// Reports all locks as unreadable, for a probe round in which there is no leader to read them from.
  void skip(Facts& into) const;

 private:
  Task<void> read_all(LockStore& store, Facts& into, SteadyTime deadline);
  Task<void> try_canary(LockStore& store, const Clock& clock, SteadyTime deadline);

  LockOptions options_;
  std::shared_ptr<LockHistory> history_;
  LockHolders holders_;
  std::size_t first_ = 0;  ///< where the last poll ran out of time, so that every lock gets its turn
  SteadyTime next_canary_;
  std::uint64_t attempts_ = 0, failures_ = 0;
  std::optional<Result<Nanoseconds>> last_canary_;
};

}  // namespace qw::probes
