#pragma once
#include <string>

#include "daemon/alerting/rules/comparisons.hpp"

/// The clauses of the sentence that starts an explanation.
namespace qw::rules {

/// " for redis sessions {member="10.0.0.2:6379"}". Empty if no label names a subject.
std::string name_subject(const Labels& labels);
/// In backticks, and cut if it is long.
std::string quote_expression(const promql::Expr& expr);

/// "`lag_seconds` is 26s for redis sessions"
std::string describe_value(const Comparison& comparison);
/// "the threshold is 30s (replication_lag, built-in default)". `place` is the rule's file and line. `tuning`
/// is that of the series' target, and may be null.
std::string describe_limit(const Comparison& comparison, std::string_view place, const Tuning* tuning);
/// "above the threshold"
std::string_view describe_relation(promql::BinaryOp op);
/// "the rule excludes this series with `unless maintenance`"
std::string describe_removal(const promql::Binary& filter);

}  // namespace qw::rules
