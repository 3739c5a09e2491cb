#pragma once
#include <cstdint>
#include <vector>

namespace qw::signals {

/// Whether a trial that is made only once per probe round fails too often to be chance. LossTest would need
/// an hour to see a recovery at that rate.
class RepeatedFailures {
 public:
  void add(bool failed);
  /// The reply to the previous trial has arrived after all.
  void retract_last();
  bool confirmed() const { return confirmed_; }
  /// The number of trials on which the result is based.
  std::uint64_t trials() const;

 private:
  std::uint64_t trials_ = 0;
  std::vector<std::uint64_t> failures_;  ///< the numbers of the latest failed trials, oldest first
  bool confirmed_ = false;
};

}  // namespace qw::signals
