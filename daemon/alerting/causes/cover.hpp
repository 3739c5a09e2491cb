#pragma once
#include <cstddef>
#include <cstdint>
#include <vector>

/// The set cover problem, with numbers for the failures and the resources.
namespace qw::causes {

using Numbers = std::vector<std::uint32_t>;

/// One element of the smallest cover.
struct Pick {
  Numbers alternatives;  ///< each of them can take this place; ascending
  Numbers failures;      ///< those that all alternatives explain; ascending
};

/// `suspects[f]` lists the resources that can explain failure f, in ascending order. Returns the picks of
/// which every smallest cover has an alternative. The search is bounded, and leaves out what it cannot
/// decide.
std::vector<Pick> smallest_cover(const std::vector<Numbers>& suspects, std::size_t resources);

}  // namespace qw::causes
