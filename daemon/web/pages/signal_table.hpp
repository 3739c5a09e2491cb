#pragma once
#include <span>

#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/view.hpp"

/// The table with a row for each target and a column for each of the six signals.
namespace qw::status {

/// The unhealthy targets come first. `rounds` are of the view's snapshot. Returns the number of rows.
std::size_t write_signal_table(const View& view, std::span<const Round* const> rounds, RowList::Limits limits,
                               Html& html);

/// The section of the overview.
void write_signals(const View& view, Html& html);
/// The section of one target's page, with its blind spots in full.
void write_target_signals(const View& view, const Round& round, Html& html);

}  // namespace qw::status
