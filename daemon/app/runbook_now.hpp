#pragma once
#include <span>
#include <string>
#include <string_view>

#include "config/written.hpp"
#include "daemon/status/alert_view.hpp"

/// The part of a runbook page that describes the active alerts.
namespace qw {

/// Each alert of `alerts` that is pending or fires, with the page of its target and the lines to paste before
/// the commands of `page`, as HTML. `url`: where people reach this daemon.
std::string runbook_now(std::string_view page, const status::AlertViews& alerts,
                        std::span<const config::WrittenTarget> targets, const std::string& url, WallTime now);

/// "export TARGET='etcd/control-plane'" and so on: the variables that `page` uses and that are known of this
/// alert, each in a line. `target`: its configuration; null: it has none.
std::string runbook_variables(std::string_view page, const status::AlertView& alert,
                              const config::WrittenTarget* target, const std::string& url);

}  // namespace qw
