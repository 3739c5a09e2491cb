#pragma once
#include <map>
#include <string>
#include <string_view>

#include "config/pod_source.hpp"
#include "daemon/core/files/stored_file.hpp"
#include "daemon/targets/discovery/pod_set.hpp"

/// The last Pod lists in the storage directory, so that a restart loses no member and no target while the API
/// server is unavailable. Pure.
///
/// After the line "quorumwatch-pods 1", each line is a record with tabs between its fields. Later versions
/// may append fields and add records.
///
///     query  API_SERVER  NAMESPACE  SELECTOR  GROUP_BY
///     group  VALUE  EMPTIED
///     pod    NAME  ADDRESS  NODE  STOPPED  GRACE_ENDS  FAILED_BEFORE_DELETION
namespace qw::members {

inline constexpr storage::Format kPodFormat{"quorumwatch-pods", [](std::string_view) { return 32UZ << 20U; }};

/// By query_key().
using SavedPods = std::map<std::string, PodSet>;

std::string query_key(const config::PodSource& source);
std::string print_pod_state(const SavedPods& saved);
storage::Parsed<SavedPods> parse_pod_state(std::string_view text);

}  // namespace qw::members
