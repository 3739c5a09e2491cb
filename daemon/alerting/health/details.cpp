#include <fmt/format.h>

#include <cmath>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/stalled_owners.hpp"

namespace qw::health {
namespace {

/// The alerts for further queues give only the size of the backlog.
constexpr std::size_t kMaxBacklogsDescribed = 100;

/// By consumer group and topic.
using Statuses = std::map<std::pair<std::string_view, std::string_view>, const Sample*>;

std::vector<ConsumerRow> consumer_rows(const Survey& survey, const Statuses& statuses) {
  std::vector<Sample> samples;
  for (const auto& [key, status] : statuses) samples.push_back(*status);
  for (const auto name :
       {metric::kConsumerLagMessages, metric::kConsumerLagSeconds, metric::kConsumerLagErrorSeconds,
        metric::kConsumerMembers, metric::kConsumerPartitions, metric::kConsumerPartitionStatus,
        metric::kConsumerPurpose, metric::kConsumerUnacknowledgedMessages}) {
    for (const auto* sample : survey.select(name)) {
      const auto topic = label(sample, "topic");
      if (topic.empty() || statuses.contains({label(sample, "consumer_group"), topic}))
        samples.push_back(*sample);
    }
  }
  return consumers_of(samples);
}

void describe_backlogs(Survey& survey) {
  Statuses statuses;
  for (const auto* sample : survey.select(metric::kConsumerStatus, is_positive)) {
    const auto status = label(sample, "status");
    if (status == "stopped" || status == "stalled" || status == "blocked" || status == "slow")
      statuses[{label(sample, "consumer_group"), label(sample, "topic")}] = sample;
    if (statuses.size() == kMaxBacklogsDescribed) break;
  }
  if (statuses.empty()) return;

  const StalledOwners stalled(survey.round());
  for (const auto& row : consumer_rows(survey, statuses)) {
    const auto owners = describe_owners(stalled.of(row.group, row.topic));
    const auto text =
        fmt::format("{}{}{}.", describe_without_counts(row), owners.empty() ? "" : "; stalled ", owners);
    auto& problem = survey.add(ProblemCode::backlog, statuses.at({row.group, row.topic}), text, {"status"});
    problem.value = row.seconds;
    if (row.seconds)
      problem.labels.set("precision", std::isinf(row.error_seconds.value_or(0)) ? "at least" : "about");
  }
}

void describe_missing_members(Survey& survey) {
  const auto& text = survey.unreachable();
  if (text.empty()) return;
  for (const auto* sample : survey.select(metric::kProbeSuccess))
    survey.add(ProblemCode::missing_members, sample, text.substr(1));
}

}  // namespace

void find_details(Survey& survey) {
  describe_backlogs(survey);
  describe_missing_members(survey);
}

}  // namespace qw::health
