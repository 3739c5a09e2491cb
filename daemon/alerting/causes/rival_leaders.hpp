#pragma once
#include <span>
#include <string>
#include <vector>

#include "daemon/alerting/causes/target_state.hpp"

namespace qw::causes {

/// A leader that accepted writes at the same time as another one, which only another daemon can see.
struct RivalLeader {
  TargetId target;
  std::string scope;
  std::string member;
  std::string observer;
};

/// Leaves out a split brain that one daemon sees whole, because that daemon reports it.
std::vector<RivalLeader> find_rival_leaders(std::span<const Observation* const> observations,
                                            const TargetStates& targets);

}  // namespace qw::causes
