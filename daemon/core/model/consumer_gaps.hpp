#pragma once
#include "daemon/core/model/facts.hpp"

namespace qw {

/// Decides whether a queue or consumer group that a probe round did not report may still exist.
class ConsumerGaps {
 public:
  /// Called with each set of facts of the round.
  void add(const Facts& facts);
  /// If false, a consumer that was not reported has been deleted.
  bool hide_consumers() const;

 private:
  bool any_gap_ = false, listing_failed_ = false, any_measured_ = false;
};

}  // namespace qw
