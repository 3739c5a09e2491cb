#pragma once
#include <string>

#include "daemon/core/series/store.hpp"

namespace qw {

/// Makes a split brain of `target` the first step of `page`, the HTML of a runbook about another alert.
/// Most repairs start or reconnect a member, which can erase the writes of one side. A page without a target,
/// such as that of a host, names every split brain.
void defer_to_split_brain(std::string& page, const TargetId& target, const store::Snapshot& snapshot);

}  // namespace qw
