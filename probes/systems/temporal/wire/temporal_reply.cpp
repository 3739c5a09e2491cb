#include "probes/systems/temporal/wire/temporal_reply.hpp"

#include <algorithm>
#include <cmath>
#include "daemon/core/base/rfc3339.hpp"
#include "probes/wire/foreign_time.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

/// "88.344s".
Nanoseconds read_proto_duration(std::string_view text) {
  const auto parts = split(text.substr(0, text.find('s')), '.');
  const auto whole =
      bounded_time<std::chrono::seconds>(parts.empty() ? 0 : parse_uint64(parts[0]).value_or(0));
  return whole +
         std::chrono::milliseconds(parts.size() < 2 ? 0 : parse_uint64(parts[1].substr(0, 3)).value_or(0));
}

/// Older servers do not report the retry policy, and the default one is assumed.
Nanoseconds sum_retry_intervals(JsonReader options, std::uint64_t attempt) {
  constexpr std::uint64_t kMaxSummed = 100;
  constexpr double kYearSeconds = 365.0 * 86'400;
  auto policy = options.if_inner("retryPolicy");
  const auto duration = [&policy](std::string_view key, double otherwise) {
    return policy.has(key) ? seconds(read_proto_duration(policy.text(key))) : otherwise;
  };
  double interval = duration("initialInterval", 1);
  const double longest = duration("maximumInterval", 100 * interval);
  double coefficient = 2;
  if (policy.has("backoffCoefficient")) {
    const auto& value = options.object("retryPolicy")->at("backoffCoefficient");
    if (value.is_number() && !std::isnan(value.to_number<double>()))
      coefficient = std::clamp(value.to_number<double>(), 1.0, 1000.0);
  }
  // The interval before the current attempt may not be over.
  const auto intervals = attempt - std::min<std::uint64_t>(attempt, 2);
  double sum = 0;
  for (std::uint64_t i = 0; i < std::min(intervals, kMaxSummed); ++i) {
    sum += interval;
    interval = std::min(interval * coefficient, longest);
  }
  sum += interval * static_cast<double>(intervals - std::min(intervals, kMaxSummed));
  return std::chrono::duration_cast<Nanoseconds>(std::chrono::duration<double>(std::min(sum, kYearSeconds)));
}

TemporalTask read_temporal_task(JsonReader from, bool activity) {
  // Before 1.23 the state is "Scheduled".
  const auto state = from.text("state");
  const bool waits = state.ends_with("_SCHEDULED") || state == "Scheduled";
  TemporalTask out{.activity = activity,
                   .queue = from.if_inner("activityOptions").if_inner("taskQueue").name("name"),
                   .waits_since = waits ? parse_timestamp(from.text("scheduledTime")) : std::nullopt,
                   .attempt = from.if_count("attempt").value_or(0)};
  if (!activity) return out;
  if (!waits)
    out.active_at = std::max(parse_timestamp(from.text("lastStartedTime")),
                             parse_timestamp(from.text("lastHeartbeatTime")));
  out.backed_off = sum_retry_intervals(from.if_inner("activityOptions"), out.attempt);
  return out;
}

}  // namespace

Result<std::string> parse_temporal_version(std::string_view body) {
  auto root = JsonReader::of(body);
  if (!root.has("serverVersion") && !root.has("capabilities"))
    root.complain("serverVersion", "a Temporal version");
  return root.finish(root.name("serverVersion"));
}

Result<TemporalQueue> parse_temporal_queue(std::string_view body) {
  auto root = JsonReader::of(body);
  auto stats = root.if_inner("stats");
  TemporalQueue out;
  if (root.has("stats")) out.waiting = stats.decimal("approximateBacklogCount");
  // Older servers keep the age of a queue that is empty by now.
  if (out.waiting > 0U) out.oldest = read_proto_duration(stats.text("approximateBacklogAge"));
  for (auto& poller : root.list("pollers")) {
    if (const auto at = parse_timestamp(poller.text("lastAccessTime"))) out.polls.push_back(*at);
  }
  return root.finish(std::move(out));
}

Result<TemporalWorkflows> parse_temporal_workflows(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  TemporalWorkflows out{{}, !root.text("nextPageToken").empty()};
  for (auto& execution : root.list("executions"))
    out.ids.emplace_back(execution.inner("execution").text("workflowId"));
  return root.finish(std::move(out));
}

Result<std::vector<TemporalTask>> parse_temporal_tasks(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  std::vector<TemporalTask> out;
  // The visibility index lists some workflows as running long after they have ended.
  if (root.inner("workflowExecutionInfo").has("closeTime")) return out;
  if (root.has("pendingWorkflowTask"))
    out.push_back(read_temporal_task(root.inner("pendingWorkflowTask"), false));
  for (const auto& activity : root.list("pendingActivities"))
    out.push_back(read_temporal_task(activity, true));
  return root.finish(std::move(out));
}

}  // namespace qw::wire
