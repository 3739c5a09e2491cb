#pragma once
#include <memory>
#include <span>
#include <string_view>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/state_file.hpp"

/// Problems are saved, handed over and copied with the alerts, as pending alerts of a rule that does not
/// exist.
namespace qw::rules {

inline constexpr std::string_view kProblemsRule = "quorumwatch problems";

SavedRule pack_problems(std::span<const std::shared_ptr<const health::Episodes>> state, Millis now);
/// Continues the problems, lags and consumers of a state that has passed migrate_state().
void restore_problems(health::Verdict& verdict, const SavedState& state);

/// The record of the problem that a real alert stands for. `added` names the labels that its rule has added.
ActiveAlert pack_problem_of(const ActiveAlert& alert, const health::Code& code, const Labels& added,
                            Millis now);

}  // namespace qw::rules
