#pragma once
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "probes/common/bookmarks.hpp"

namespace qw::probes {

/// Remembers across restarts which locks have had a live holder. A store cannot distinguish a key whose
/// holder is gone from a key that nothing ever used.
class LockHistory {
 public:
  /// `keyspace` distinguishes locks of the same name in one target, such as the number of a Redis database.
  LockHistory(const ProbeContext& context, std::string_view keyspace);

  /// Sets `seen_held` in each grant of `facts`, and forgets locks that are no longer in `configured`.
  Task<void> annotate(std::span<const std::string> configured, Facts& facts);

 private:
  bool has_live_holder(const Grant& grant);

  Bookmarks bookmarks_;
  std::map<std::string, WallTime> first_renewal_;  ///< by lock
};

}  // namespace qw::probes
