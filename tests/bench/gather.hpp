#pragma once
#include "daemon/alerting/promql/gathered.hpp"

namespace qw::promql {

/// Copies the selections of an instant query that `into` does not have yet. As in the daemon, the rules of
/// one cycle thus share their selections.
inline void gather_missing(const Expr& expr, const Source& source, Millis at, Gathered& into) {
  for (const auto& needed : asks_of(expr, {.start = at, .end = at, .step = 0}, {}))
    into.fetch(needed.matchers, needed.from, needed.to, needed.need);
  for (const auto& missing : into.take_missing())
    into.add(missing, source.fetch(missing.matchers, missing.from, missing.to, missing.need));
}

}  // namespace qw::promql
