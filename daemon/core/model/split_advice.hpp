#pragma once
#include <array>
#include <cstdint>
#include <optional>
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

/// In what the sides of a split brain are compared, in the order of the rows.
enum class SideAspect : std::uint8_t { writes, unshared_data, followers, connections, leader_lock, manager };
inline constexpr std::array<std::string_view, 6> kSideAspectNames{
    "writes", "unshared data", "followers", "connections", "leader lock", "failover manager"};

/// Two leaders side by side, the old one first. The texts point into the samples' labels.
struct SideComparison {
  struct Row {
    std::string_view aspect;
    std::array<std::string_view, 2> states;
  };
  std::array<std::string_view, 2> members;
  std::vector<Row> rows;  ///< the first says which side was promoted
};
/// Nothing unless both sides are leaders now.
std::optional<SideComparison> compare_sides(std::span<const Sample> samples, std::string_view scope);

}  // namespace qw
