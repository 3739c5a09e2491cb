#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "probes/probe.hpp"

/// What the probes of all systems that keep locks share.
namespace qw::probes {

extern const MetricFamily kLockCanaryAttempts, kLockCanaryFailures, kLockCanarySeconds, kLockCanaryUp,
    kLockUnreadable;

class LockHistory;

/// In bytes; a holder that is the value of a key may be anything.
inline constexpr std::size_t kLongestHolder = 200;

struct LockOptions {
  std::vector<std::string> names;
  std::optional<Nanoseconds> canary_interval;  ///< nothing: there is no canary
  std::string canary_prefix = "quorumwatch/canary/";
  std::uint64_t database = 0;  ///< Redis only
};
/// Declares `locks` and `lock_canary` and reads them. `locks`: a sentence for the reference.
LockOptions read_lock_options(config::Fields& fields, std::string_view locks);
/// Reports names under `key` that are empty, too many or there twice.
void check_lock_names(config::Fields& fields, std::string_view key, const std::vector<std::string>& names);

/// How one system is asked about locks, during one look.
class LockStore {
 public:
  virtual ~LockStore() = default;
  /// All but the scope. Errors: rejected, where a right is missing; any other.
  virtual Task<Result<Grant>> read(std::string name, SteadyTime deadline) = 0;
  /// Takes a lock that nobody else knows, and gives it back. What a failure leaves behind ends by itself.
  virtual Task<Result<void>> take_and_release(std::string name, SteadyTime deadline);
};

/// The locks of one target and its canary, from look to look.
class Locks {
 public:
  Locks(const ProbeContext& context, LockOptions options);

  bool any() const { return !options_.names.empty() || options_.canary_interval; }
  /// Adds a grant for each lock that can be read, a warning for the others, and the readings of the canary.
  Task<void> ask(LockStore& store, const Clock& clock, Facts& into, SteadyTime deadline);
  /// Reports all locks as unreadable, for a probe round in which there is no leader to read them from.
  void skip(Facts& into) const;

 private:
  Task<void> read_all(LockStore& store, Facts& into, SteadyTime deadline);
  Task<void> try_canary(LockStore& store, const Clock& clock, SteadyTime deadline);

  LockOptions options_;
  std::shared_ptr<LockHistory> history_;  ///< shared with the probe that replaces this one
  std::size_t first_ = 0;  ///< where the time ran out in the last look: all locks have their turn
  SteadyTime next_canary_;
  std::uint64_t attempts_ = 0, failures_ = 0;
  std::optional<Result<Nanoseconds>> last_canary_;
};

}  // namespace qw::probes
