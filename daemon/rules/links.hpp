#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/rules/rule_file.hpp"

/// The links in alerts. They lead to the daemon that raises the alert: to the alert's explanation, and to its
/// runbook.
namespace qw::rules {

/// The path prefix of the alert pages.
inline constexpr std::string_view kAlertPages = "/alert/";
/// "/alert/QuorumwatchNoLeader", percent-encoded.
std::string alert_path(std::string_view alert);
/// The path prefix of the pages that show how often an alert would have fired.
inline constexpr std::string_view kReplayPages = "/replay/";
std::string replay_path(std::string_view alert);

/// The address of the daemon in shipped rules, which cannot know where a daemon is reached.
inline constexpr std::string_view kAnyDaemon = "http://quorumwatch:10979/";
/// Replaces kAnyDaemon at the start of annotations with `url`, this daemon's address without a trailing
/// slash.
void link_to_daemon(std::vector<RuleGroup>& groups, std::string_view url);

}  // namespace qw::rules
