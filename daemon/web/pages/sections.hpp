#pragma once
#include "daemon/core/model/consumers.hpp"
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

/// The sections of the page, in its order. Each writes one <section>, or nothing where there is nothing to
/// tell. `write_wrong_now` always writes one.
namespace qw::status {

/// The headline, a card for each open incident, and notes about the daemon and recent events.
void write_wrong_now(const View& view, Html& html);
/// The grid of hosts by targets.
void write_hosts(const View& view, Html& html);
/// The plots of the last 30 minutes.
void write_history(const View& view, Html& html);
void write_alert_list(const View& view, Html& html);
/// Who asks the targets that one daemon at a time asks.
void write_placement(const View& view, Html& html);
void write_timeline(const View& view, Html& html);

/// The same for one target, without caps that only a page of many needs; of the page of a target.
void write_conditions_of(const View& view, const TargetId& target, Html& html);
/// Of one target. `range` is 30m, 6h, 24h or 7d; anything else means the first.
void write_target_history(const View& view, const TargetId& id, std::string_view range, Html& html);
/// All consumers of one target, with the largest lag first.
void write_target_consumers(const View& view, const Round& round, Html& html);
/// The leader, the epoch and the elections of one target and its scopes.
void write_target_leaders(const View& view, const Round& round, Html& html);
/// The paths from this daemon to the peers of a `nodes` target, with their loss in each direction.
void write_target_paths(const Round& round, Html& html);
/// The thresholds that apply to one target, and the entries of `consumers` that apply to nothing.
void write_target_thresholds(const Round& round, Html& html);
/// The last probe round of one target, with its facts and samples as they are.
void write_raw_facts(const View& view, const Round& round, Html& html);
/// The heat map of a `nodes` target.
void write_mesh_map(const Round& round, Html& html);
/// The clock offsets of one target's members.
void write_target_clocks(const Round& round, Html& html);
/// As write_alert_list(), unfolded and with more rows.
void write_all_alerts(const View& view, Html& html);
/// The table of unsent_problems(), or of some of them.
void write_unsent_alerts(Html& html, const std::vector<const journal::ListedProblem*>& problems,
                         WallTime now);
/// What has just happened and is no trouble that lasts: who leads now, a clock that was set, what was lost.
/// The newest, one line for each; nothing where nothing has.
void write_just_happened(const View& view, Html& html);
/// One item of a timeline.
void write_event(Html& html, const journal::Event& event, bool with_target, WallTime now);
/// The newest events of one target, or of all.
void write_events(const View& view, const TargetId* target, std::size_t most, std::size_t bytes, Html& html);

/// What a person should put right though nothing is in trouble: rights that are missing, a proxy among the
/// members; nothing where there is none. `target`: of this one alone.
void write_warnings(const View& view, const TargetId* target, Html& html);

/// "1 replica is behind: postgres orders 10.0.2.2:5432", and why where that is known; said before it is long
/// enough to be a trouble. Empty: none is.
std::string replicas_behind(const View& view);

/// The series whose history the page of one target draws.
std::vector<SeriesPtr> wanted_trends(const Round& round);

/// "at least 40 s", "unknown".
std::string describe_consumer_lag(const ConsumerRow& row);

}  // namespace qw::status
