#pragma once
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/causes/diagnose.hpp"

namespace qw::causes {

/// Observation::detail of a loss that rests on a few ICMP echoes. That of a delay is the usual round-trip
/// time in seconds.
inline constexpr std::string_view kSingleEchoes = "single echoes";

/// Whether the observation is packet loss that justifies a page.
bool is_paging_loss(const Observation& observation);

/// Gives the cause of a bad path its loss and its delay. Each new summary is a new series, so a delay keeps
/// its earlier words until it has changed by a quarter.
void add_measurements(Finding& finding, const Causes& before);

/// Whether the cause is the result of merge_degraded_paths(). It has all ends in `hosts`, and no `host`.
inline bool has_several_paths(const Cause& cause) {
  return cause.kind == Kind::bad_path && !cause.hosts.empty();
}

/// The result of merge_degraded_paths() among the causes, or null.
const Cause* find_merged_paths(const Causes& causes);
/// Whether the path between the two hosts is a part of the `merged` cause, which may be null.
bool includes_path(const Cause* merged, std::string_view host, std::string_view other);

/// Makes one finding of all paths that are slow, lossy or drop large packets, if there are several. Daemons
/// see different paths of a fault between sites, so the finding has no host of its own and is the same on all
/// of them. `undecided` has the failures whose diagnosis waits for the next observations.
void merge_degraded_paths(std::vector<Finding>& findings, std::span<const Observation* const> observations,
                          const std::set<const Observation*>& undecided, const Site& site,
                          const Causes& before);

}  // namespace qw::causes
