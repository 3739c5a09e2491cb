#pragma once
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace qw::wire {

/// Which resources of Pacemaker cannot run without which others. Names are those of primitives, groups and
/// clones.
class PacemakerDependencies {
 public:
  /// What the members of a group or clone need. A constraint on the group holds back all of them, whereas
  /// a disabled member does not hold back those before it.
  static std::string start_of(const std::string& name) { return "start " + name; }

  /// Nothing is added beyond a size limit.
  void add(const std::string& dependent, const std::string& needed);
  /// Adds the ticket constraints, and the mandatory order and colocation constraints, in the output of
  /// `cibadmin --query`. Returns the tickets that this site is not meant to have, as names of dependencies.
  /// Text that is not such a document adds nothing.
  std::set<std::string> add_constraints(std::string_view xml);
  /// `stopped` and everything that depends on it, directly or not.
  std::set<std::string> with_dependents(std::set<std::string> stopped) const;

 private:
  std::set<std::pair<std::string, std::string>> edges_;  ///< the needed resource, and its dependent
};

}  // namespace qw::wire
