#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

/// Whether `holder` contains `name` as a whole word. "jobs-1" matches "jobs-1_0fdf508a", "jobs-1@node" and
/// "jobs-1.example.com", but not "jobs-10".
bool names_holder(std::string_view holder, std::string_view name);

/// Compares the claims of an application with the holder of its lock.
class ApplicationLock {
 public:
  ApplicationLock(LockReference lock, const Access& access, const ProbeMemory& memory = {});

  void observe(const std::string& member, const std::string& instance) { names_[member] = instance; }
  /// A response lacks the value of `instance`.
  void observe_missing_name(bool is_old_version) {
    missing_name_ = is_old_version ? MissingName::old_version : MissingName::unexpected;
  }
  /// Adds a LockClaim for each claim in `facts`, preceded by one for the gap if its member acquired the lock
  /// again since the last read. `keeper`: the last round of the lock's target, or null.
  void add_claims(const Round* keeper, Facts& facts);

 private:
  struct Naming {
    /// A holder has matched a member before. Until then, an unknown holder may be a member with another name.
    bool is_comparable = false;
  };
  enum class MissingName : std::uint8_t { none, unexpected, old_version };

  std::set<std::string> members_named(const Grant& grant) const;
  Warning explain_unknown_holder(const std::string& holder) const;

  LockReference lock_;
  std::map<std::string, std::string> names_;  ///< by member: its instance, else its host
  std::shared_ptr<Naming> naming_;
  std::optional<Grant> previous_;  ///< the last read of the lock
  bool polled_ = false;
  MissingName missing_name_ = MissingName::none;  ///< in this round
};

}  // namespace qw::probes
