#pragma once
#include <string>
#include <string_view>

#include "daemon/core/model/tuning.hpp"
#include "daemon/web/pages/view.hpp"

/// Shows members with the names from the configuration's `hosts`. Every `tuning` may be null.
namespace qw::status {

/// Null if the target has no round.
const Tuning* find_tuning(const View& view, const TargetId& target);

/// Empty if the host has no other name than the one in the member's address.
std::string_view configured_host(const Tuning* tuning, std::string_view member);

/// Replaces "10.0.0.1:5432" with "db-1 (10.0.0.1:5432)", unless the text already names that host.
std::string with_host_names(const Tuning* tuning, std::string_view text);

}  // namespace qw::status
