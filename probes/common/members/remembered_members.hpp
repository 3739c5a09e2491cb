#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "probes/common/bookmarks.hpp"

namespace qw::probes {

/// Keeps the addresses that a probe has discovered, so that a restarted daemon still finds the cluster while
/// its configured members are down.
class RememberedMembers {
 public:
  static constexpr std::size_t kMaxAddresses = 1024;
  /// An older address may belong to another server by now, which must not receive the login.
  static constexpr Nanoseconds kKeptFor = std::chrono::hours(24);

  /// `seeds` are the configured addresses. A target that has none of its former seeds recalls nothing.
  RememberedMembers(const ProbeContext& context, std::vector<std::string> seeds);

  /// Call it at the start of every round. Returns the stored addresses once, and otherwise nothing.
  Task<std::vector<std::string>> recall();
  /// Replaces the stored addresses. Call it after each round in which the cluster has listed its members.
  void remember(const std::vector<std::string>& addresses, Facts& into);

 private:
  const Clock* clock_;
  std::vector<std::string> seeds_;
  Bookmarks bookmarks_;
};

}  // namespace qw::probes
