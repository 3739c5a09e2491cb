#pragma once
#include <cstdint>

#include "daemon/alerting/rules/rule_file.hpp"

namespace qw::rules {

/// The value of RuleGroup::fingerprint. Recompute it after changing a group's rules.
std::uint64_t fingerprint_of(const RuleGroup& group);

}  // namespace qw::rules
