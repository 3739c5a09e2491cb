#pragma once
#include <set>
#include <string>
#include <vector>

#include "probes/common/service/read_check.hpp"

namespace qw::probes {

/// Requests evidence of refused writes that the probe's other requests do not return. It has the schedule of
/// a ReadCheck, but verifies nothing, so only refusals are reported.
class PeriodicEvidence {
 public:
  explicit PeriodicEvidence(const Clock& clock) : schedule_(clock, true) {}

  /// A refusal is essential if its member is, or if all members report one.
  Task<void> run(std::vector<ReadCheck::Member> members, ReadCheck::Read request, Facts& into,
                 SteadyTime deadline);

 private:
  ReadCheck schedule_;
  std::set<std::string> refusing_;  ///< the members whose last reply showed a refusal
};

}  // namespace qw::probes
