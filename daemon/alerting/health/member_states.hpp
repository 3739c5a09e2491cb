#pragma once
#include <string>
#include <string_view>

#include "daemon/alerting/health/survey.hpp"

/// The state of a target's members in a notification, and the first step that follows from it.
namespace qw::health {

/// Whether the alerts of this code include describe_members().
bool shows_members(const Code& code);

/// "Members: 2 of 3 respond; connection refused: a; standby, link down: b, c." It is one sentence, because
/// deploy/quorumwatch.tmpl puts it on a line of its own. Empty if the target has no members.
std::string describe_members(const Survey& survey);

/// For a scope that has lost its leader or its quorum. It advises to start a server only if the servers that
/// are down explain the loss.
std::string step_to_restore_quorum(Survey& survey, std::string_view scope);
/// For unavailable shards, partitions or queues, whose servers the daemon does not know.
std::string step_to_restore_data(Survey& survey);
/// Puts `step` before the system's own advice, which says what to avoid.
void advise_first(Problem& problem, const std::string& step);

}  // namespace qw::health
