#pragma once
#include <string>

#include "daemon/alerting/promql/ast.hpp"
#include "daemon/alerting/promql/literals.hpp"

namespace qw::promql {

/// One line, as Prometheus prints it; parsing it gives the same tree.
std::string print(const Expr& expr);
/// The label set as in `up{job="x"}`; without a name `{job="x"}`.
std::string print(const Labels& labels);

}  // namespace qw::promql
