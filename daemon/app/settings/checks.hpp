#pragma once
#include <set>
#include <string>

#include "config/config.hpp"
#include "daemon/app/settings/setting.hpp"
#include "daemon/core/model/tuning.hpp"

/// The parts of setting_warnings(). Each adds its warnings to the settings that cause them.
namespace qw::settings {

using AlertNames = std::set<std::string, std::less<>>;

/// One `thresholds` mapping. `effective` includes what it inherits. `system` is empty for `defaults`.
void check_thresholds(const Setting& written, const Thresholds& effective, std::string_view system,
                      const config::RulesOptions& rules);
/// The thresholds and keys of each entry of `consumers`.
void check_consumers(const Setting& consumers, const Tuning& tuning, std::string_view system,
                     const config::RulesOptions& rules);

/// Every regular expression of a target: globs, and entries that an earlier one shadows.
void check_patterns(const Setting& target);
void check_glob(const Setting& pattern);

/// The keys `rules`, `alerting` and `alertmanagers`, and the logins of the daemon.
void check_alerting(const Setting& root, const config::Config& config, const AlertNames& alerts);

}  // namespace qw::settings
