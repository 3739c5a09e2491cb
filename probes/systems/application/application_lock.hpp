#pragma once
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "probes/systems/application/application_options.hpp"

namespace qw::probes {

/// Whether `name` stands in `holder` as a whole word: "jobs-1" does in "jobs-1_0fdf508a", "jobs-1@node" and
/// "jobs-1.example.com", and not in "jobs-10".
bool names_holder(std::string_view holder, std::string_view name);

/// Puts the claims of an application beside the holder of its lock.
class ApplicationLock {
 public:
  ApplicationLock(LockReference lock, const Access& access);

  void hear(const std::string& member, const std::string& instance) { names_[member] = instance; }
  /// Adds a LockClaim for each claim in `facts`. `keeper`: the last round of the lock's target, or null.
  void add_claims(const Round* keeper, Facts& facts);
  void inherit(const ApplicationLock& before) { names_compare_ = before.names_compare_; }

 private:
  std::set<std::string> members_named(const Grant& grant) const;

  LockReference lock_;
  std::map<std::string, std::string> names_;  ///< by member: its instance, else its host
  /// A holder has been known as a member, so that one which is none is somebody else. Until then it may be
  /// a member under a name that we do not know.
  bool names_compare_ = false;
  bool looked_ = false;
};

}  // namespace qw::probes
