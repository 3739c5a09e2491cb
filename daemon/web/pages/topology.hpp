#pragma once
#include "daemon/web/pages/cluster.hpp"
#include "daemon/web/pages/html.hpp"

namespace qw::status {

/// A tree for each leader with the members that follow it, and a grid of the shards. Nothing if the target
/// has neither.
void write_topology(Html& html, const Cluster& cluster);

/// The two leaders of a split brain, side by side. `tuning` may be null.
void write_side_table(Html& html, const SideComparison& sides, const Tuning* tuning);

/// One row for each member.
void write_member_table(Html& html, const Cluster& cluster);

}  // namespace qw::status
