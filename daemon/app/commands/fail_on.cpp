#include "daemon/app/commands/fail_on.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/history/journal/watch.hpp"

namespace qw {

std::vector<std::string> failing_conditions(const Round& round, journal::Severity least) {
  std::vector<std::string> out;
  const auto add = [&](journal::Severity severity, std::string_view subject, std::string_view text) {
    if (severity < least) return;
    out.push_back(fmt::format("{}: {} {}: {}{}{}", name(severity), round.target.system,
                              sanitize(round.target.name), sanitize(subject), subject.empty() ? "" : ": ",
                              sanitize(text, 500)));
  };
  // The daemon gives an election time to finish. One round cannot wait, so a missing leader is critical.
  std::vector<std::string> leaderless;
  for (const auto& row : leaderships_of(round.samples)) {
    const bool is_lock = row.held.has_value();
    if (is_lock || row.absent_seconds.value_or(0) <= 0 || row.in_use == 0.0) continue;
    add(journal::Severity::critical, row.scope, "no leader");
    leaderless.push_back(row.scope);
  }
  journal::Watch watch;
  watch.on_round(round);
  for (const auto& condition : watch.conditions()) {
    if (condition.what == "no_leader" && std::ranges::count(leaderless, condition.subject) > 0) continue;
    add(condition.severity, condition.subject, condition.text);
  }
  return out;
}

}  // namespace qw
