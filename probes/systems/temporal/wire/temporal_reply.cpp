#include "probes/systems/temporal/wire/temporal_reply.hpp"

#include "daemon/base/rfc3339.hpp"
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

TemporalTask read_temporal_task(JsonReader from, bool activity) {
  // Before 1.23 the state is "Scheduled".
  const auto state = from.text("state");
  const bool waits = state.ends_with("_SCHEDULED") || state == "Scheduled";
  return {activity, from.if_inner("activityOptions").if_inner("taskQueue").name("name"),
          waits ? parse_timestamp(from.text("scheduledTime")) : std::nullopt,
          from.if_count("attempt").value_or(0)};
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
  for (auto& one : root.list("executions")) out.ids.emplace_back(one.inner("execution").text("workflowId"));
  return root.finish(std::move(out));
}

Result<std::vector<TemporalTask>> parse_temporal_tasks(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  std::vector<TemporalTask> out;
  // The index calls some workflows running that have long ended.
  if (root.inner("workflowExecutionInfo").has("closeTime")) return out;
  if (root.has("pendingWorkflowTask"))
    out.push_back(read_temporal_task(root.inner("pendingWorkflowTask"), false));
  for (const auto& one : root.list("pendingActivities")) out.push_back(read_temporal_task(one, true));
  return root.finish(std::move(out));
}

}  // namespace qw::wire
