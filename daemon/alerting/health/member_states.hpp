#pragma once
#include <string>
#include <string_view>

#include "daemon/alerting/health/survey.hpp"

/// The state of a target's members in a notification, and the first step that follows from it.
namespace qw::health {

/// Whether the alerts of this code include describe_members(). Most do so only if a member has a problem.
bool shows_members(const Code& code, bool are_all_healthy);

struct MemberStates {
  /// "2 of 3 members respond. a refuses connections." It names only the members that have a problem. Empty
  /// if the target has no members, or only one that is healthy.
  std::string text;
  bool are_all_healthy = true;
};
MemberStates describe_members(const Survey& survey);
/// " a refuses connections. b and c are unreachable." May be empty.
std::string describe_down_members(Survey& survey);
/// The brokers that the cluster reports as unavailable, except those of describe_down_members(). May be
/// empty.
std::string describe_unavailable_brokers(Survey& survey);
/// A sentence if the cluster has one primary, and none of its replicas works.
std::string describe_missing_copy(Survey& survey);

/// For a scope that has lost its leader or its quorum. It advises to start a server only if the servers that
/// are down explain the loss.
std::string step_to_restore_quorum(Survey& survey, std::string_view scope);
/// For unavailable shards, partitions or queues, whose servers the daemon does not know.
std::string step_to_restore_data(Survey& survey);
/// Puts `step` before the system's own advice, which says what to avoid.
void advise_first(Problem& problem, const std::string& step);

/// Identifies the members that are unreachable, not serving or not replicating. 0 if there are none.
std::size_t hash_members_out_of_service(Survey& survey);

}  // namespace qw::health
