#pragma once
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "probes/common/runbook_variables.hpp"

namespace qw::probes {

/// Sets the variables for the two sides of a split brain, such as PG_KEEP for the prefix "PG". `print` turns
/// RunbookVariables::Addresses into the text that the system's client expects.
template <typename Print>
void add_side_variables(RunbookVariables& variables, std::string_view prefix, Print print) {
  // SIDE_A and SIDE_B are ordered by name, so that they imply no recommendation.
  auto sides = variables.sides();
  std::ranges::sort(sides, {}, &AdvisedSide::member);
  const bool has_both = sides.size() == 2;
  variables.add(fmt::format("{}_SIDE_A", prefix),
                has_both ? print(variables.address_of(sides.front().member, 0)) : "");
  variables.add(fmt::format("{}_SIDE_B", prefix),
                has_both ? print(variables.address_of(sides.back().member, 0)) : "");
  variables.add(fmt::format("{}_KEEP", prefix), print(variables.side_to_keep()));
  variables.add(fmt::format("{}_DISCARD", prefix), print(variables.side_to_discard()));
}

}  // namespace qw::probes
