#pragma once
#include <memory>
#include <vector>

#include "daemon/core/model/labels.hpp"
#include "daemon/core/model/round.hpp"

namespace qw {

/// The consumer groups and queues that a probe round could not measure although the target answered. Their
/// alerts keep their state.
class HiddenConsumers {
 public:
  /// Null if the round hides no consumer, so that one without series has been deleted.
  static std::shared_ptr<const HiddenConsumers> of(const Round& round);

  /// By the labels `consumer_group` and `topic`. Without `topic`, the labels stand for the whole group.
  bool contains(const Labels& labels) const;

 private:
  // Sorted hashes.
  std::vector<std::size_t> unmeasured_;  ///< reported without numbers
  std::vector<std::size_t> measured_;    ///< filled only if `hides_others_`
  bool hides_others_ = false;            ///< consumers that were not reported may exist too
};

}  // namespace qw
