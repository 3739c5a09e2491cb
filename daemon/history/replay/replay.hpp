#pragma once
#include <functional>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/rules/rule_group.hpp"
#include "daemon/history/recording/reader.hpp"
#include "daemon/history/replay/fired.hpp"
#include "daemon/history/replay/tunings.hpp"
#include "daemon/history/replay/unrecorded.hpp"

namespace qw::replay {

/// What was played.
struct Span {
  std::optional<WallTime> from;
  WallTime to;
  std::uint64_t rounds = 0;
  std::set<TargetId> targets;
};

struct Outcome {
  Span span;
  std::vector<std::vector<Fired>> fired;  ///< by each set of rules, in their order
  Unrecorded unrecorded = {};             ///< of all sets
  recording::Reader::Outcome read;
  std::vector<journal::Event> causes = {};   ///< their beginnings and ends, in order of time
  std::vector<journal::Event> changes = {};  ///< of the targets, with the first set of rules
  FailedRules failed_rules = {};             ///< of all sets
};

/// Reads a recording (recording/files.hpp). Blocks.
using Read = std::function<Result<void>(recording::Reader&)>;

/// Receives each round with its samples, in order of time.
using OnRound = std::function<void(const Round&)>;

/// Passes a recording through the current signals, and the result through each set of rules. Blocks for about
/// 0.1 ms per round, and uses several threads. Rounds before `since` are skipped. Errors: those of `read`;
/// canceled if `stop` is requested. `on_alerts` follows the first set of rules.
Result<Outcome> play(const Read& read, WallTime since, std::vector<std::vector<rules::RuleGroup>> rules,
                     const rules::GroupSettings& settings, const std::stop_token& stop = {},
                     const Tunings& tunings = {}, const OnRound& on_round = {},
                     const OnAlerts& on_alerts = {});

/// Like play(), for one alert and within a memory budget: only what the alert depends on is evaluated and
/// kept. `fired` has one list, of this alert. Further error: too_large, as soon as `most_bytes` may not do.
Result<Outcome> play_alert(const Read& read, WallTime since, std::string_view alert,
                           const std::vector<rules::RuleGroup>& groups, const rules::GroupSettings& settings,
                           const Tunings& tunings, std::size_t most_bytes, const std::stop_token& stop = {},
                           const std::function<void(const Round&)>& on_round = {});

/// The daemon evaluated at other instants than a replay: an alert may begin or end so much earlier or later.
inline constexpr Nanoseconds kSlack = std::chrono::minutes(1);
/// The alerts that the daemon's journal has for that period; empty without a journal. Blocks. A non-empty
/// `alert` selects that alert only.
Result<std::vector<Fired>> raised_then(const std::string& journal_directory, const Span& span,
                                       std::string_view alert = {});

}  // namespace qw::replay
