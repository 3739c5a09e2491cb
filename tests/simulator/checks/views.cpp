#include <fmt/format.h>

#include <map>
#include <tuple>

#include "tests/simulator/checks/audit.hpp"

namespace qw::sim {

/// Rules follow a round within seconds, so a difference must show in successive samples.
void check_views(Audit& audit) {
  std::map<std::tuple<Index, std::string, std::string_view>, int> streaks;
  for (const auto& shown : audit.run().views) {
    const auto expect = [&](bool agrees, std::string_view what, int samples = 3) {
      auto& streak = streaks[{shown.daemon, shown.target, what}];
      streak = agrees ? 0 : streak + 1;
      if (streak >= samples)
        audit.add(6, std::string(what),
                  fmt::format("{} daemon {}: {}", shown.target, shown.daemon, shown.summary), shown.at);
    };
    const auto& sight = audit.sight(shown.daemon, static_cast<Index>(shown.target.back() - '0'), shown.at);
    const bool is_confirmed =
        std::ranges::any_of(shown.health, [](const auto& entry) { return entry.second == 2; });
    const bool is_blind = shown.health.contains("blind") && shown.health.at("blind") > 0;
    expect(shown.status >= shown.firing, "the status is milder than an alert");
    expect(shown.firing < 2 || is_confirmed, "quorumwatch_health lacks a page");
    expect(!shown.responds || is_blind || shown.health.size() == 4, "quorumwatch_health is absent");
    expect(shown.status == 0 || shown.firing > 0 || shown.has_problem,
           "the status warns without a problem or an alert", 5);
    // The status may show a symptom of a cause that has paged.
    const bool has_cause_page = std::ranges::any_of(audit.run().notices, [&shown](const Notice& notice) {
      return notice.is_page && !cluster_of(notice) && daemon_of(notice) == shown.daemon &&
             notice.began <= shown.at && shown.at < notice.ended;
    });
    const bool may_differ =
        has_cause_page || (sight.misses_member && audit.allows(Exception::status_precedes_page));
    expect(shown.status < 2 || shown.firing == 2 || may_differ, "the status is critical without a page", 20);
  }
}

}  // namespace qw::sim
