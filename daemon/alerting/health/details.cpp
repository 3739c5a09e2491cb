#include <cmath>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/stalled_owners.hpp"

namespace qw::health {
namespace {

/// The alerts for further queues give only the size of the backlog.
constexpr std::size_t kMaxBacklogsDescribed = 100;

/// Copies of the rules of 0.4.0 and 0.5.0 read these texts.
void describe_backlogs(Survey& survey) {
  std::set<ConsumerName> names;
  std::map<ConsumerName, const Sample*> statuses;
  for (const auto* sample : survey.select(metric::kConsumerStatus, is_positive)) {
    const auto status = label(sample, "status");
    if (status != "stopped" && status != "stalled" && status != "blocked" && status != "slow") continue;
    statuses[*names.emplace(label(sample, "consumer_group"), label(sample, "topic")).first] = sample;
    if (names.size() == kMaxBacklogsDescribed) break;
  }
  if (names.empty()) return;

  const StalledOwners stalled(survey.round());
  for (const auto& [name, row] : consumer_rows(survey, names)) {
    auto& problem =
        survey.add(ProblemCode::backlog, statuses.at(name), describe_backlog(row, stalled), {"status"});
    problem.value = row.seconds;
    if (row.seconds) problem.precision = std::isinf(row.error_seconds.value_or(0)) ? "at least" : "about";
  }
}

void describe_missing_members(Survey& survey) {
  if (survey.round().facts->unanswered.empty()) return;
  const auto text = describe_members(survey).text;
  if (text.empty()) return;
  for (const auto* sample : survey.select(metric::kProbeSuccess))
    survey.add(ProblemCode::missing_members, sample, text);
}

}  // namespace

void find_details(Survey& survey) {
  describe_backlogs(survey);
  describe_missing_members(survey);
}

}  // namespace qw::health
