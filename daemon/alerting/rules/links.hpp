#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/core/base/time.hpp"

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

/// The path prefix of the incident pages.
inline constexpr std::string_view kIncidentPages = "/incident/";
/// An ID that leads to the incident of an alert: "SECONDS-HASH". The incident's own ID cannot serve, because
/// an alert may fire before its cause is known. `host` counts only for an alert without a target.
std::string incident_of_alert(std::string_view alert, std::string_view system, std::string_view target,
                              std::string_view host, WallTime fired);
/// `fired` is on the rules' own time line, which a step of the clock does not move.
std::string incident_of_alert(const Labels& labels, WallTime fired);
/// Adds `incident_url` for an alert with these labels, unless the rule sets it or `url` is empty.
Labels with_incident_url(Labels annotations, const Labels& labels, WallTime fired, std::string_view url);

/// The address of the daemon in shipped rules, which cannot know where a daemon is reached.
inline constexpr std::string_view kAnyDaemon = "http://quorumwatch:10979/";
/// Replaces kAnyDaemon at the start of annotations with `url`, this daemon's address without a trailing
/// slash. A runbook's link also gets the labels that identify the alert.
void link_to_daemon(std::vector<RuleGroup>& groups, std::string_view url);

}  // namespace qw::rules
