#pragma once
#include <span>

#include "daemon/alerting/causes/diagnose.hpp"
#include "daemon/alerting/causes/observe.hpp"

namespace qw::causes {

/// Fills in what each cause does to the targets, and whether it pages because of that.
void add_effects(std::span<Finding> findings, std::span<const TargetState* const> targets,
                 const Viewpoint& from);

}  // namespace qw::causes
