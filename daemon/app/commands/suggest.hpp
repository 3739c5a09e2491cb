#pragma once
#include <functional>
#include <string>

#include "daemon/history/replay/replay.hpp"

namespace qw {

/// Replays the same recording through the same rules with the given thresholds.
using Replayer = std::function<Result<replay::Outcome>(const replay::Tunings&, const replay::OnRound&)>;

/// The output of `quorumwatch replay --suggest`: YAML, with everything else as comments.
Result<std::string> suggest_thresholds(const Replayer& replay, const replay::Tunings& tunings);

}  // namespace qw
