#pragma once
#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/core/model/metric.hpp"

namespace qw {

/// What to do with one of the two leaders of a split brain.
enum class SplitAdvice : std::uint8_t {
  undecided,    ///< a person must choose
  unreachable,  ///< the member did not report its role, so no side is recommended
  keep,
  stop,      ///< it still accepts writes
  save,      ///< it accepts no writes, and still has its own data
  rejoined,  ///< it has become a follower, so the split brain is repaired
  kept,      ///< the other side has rejoined
};
inline constexpr std::array<std::string_view, 7> kSplitAdviceNames{"undecided", "unreachable", "keep", "stop",
                                                                   "save",      "rejoined",    "kept"};

/// One series of quorumwatch_split_brain_side_info. The texts point into its labels.
struct AdvisedSide {
  std::string_view member;
  SplitAdvice advice = SplitAdvice::undecided;
  std::string_view evidence;  ///< continues a sentence that begins with the member
};
std::vector<AdvisedSide> advised_sides(std::span<const Sample> samples, std::string_view scope);

}  // namespace qw
