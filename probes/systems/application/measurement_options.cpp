#include "probes/systems/application/measurement_options.hpp"

#include <fmt/format.h>

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;

/// "count" for "backlog.count".
std::string_view inner_key(Part part) {
  return key_of(part).substr(key_of(part).find('.') + 1);
}

/// `more` declares further keys of the selector.
void read_number(config::Fields& fields, Part part, std::string_view doc, ApplicationOptions& options,
                 const std::function<void(config::Fields&)>& more = {}) {
  auto& selector = options.selectors[part];
  const bool is_of_queue = part >= Part::pending;
  fields.object(inner_key(part), doc, [&](config::Fields& inner) {
    read_selector(inner, selector, is_of_queue ? "queue" : "scope", is_of_queue ? 2 : 1);
    inner.check(
        "metric", !selector.metric.contains('{'),
        "expected only the metric's name: put its labels under 'labels', as in labels: {queue: mail}");
    if (more) more(inner);
  });
  selector.keeps_keys = true;
  if (is_of_queue) selector.combine = wire::Combine::sum;
  const auto& first = options.first_selector();
  fields.check(
      inner_key(part), selector.empty() || selector.metric.empty() == first.metric.empty(),
      "must match the other selectors, because all read one response: only pointers or only metrics");
}

void read_duration(config::Fields& fields, Part part, std::string_view doc, ApplicationOptions& options,
                   Nanoseconds& unit) {
  std::string name = "seconds";
  read_number(fields, part, doc, options, [&](config::Fields& inner) {
    inner.optional("unit", config::Choice{&name, {"seconds", "milliseconds", "microseconds", "nanoseconds"}},
                   "Unit of the value.");
    if (part == Part::lag)
      inner.optional(
          "idle_values", &options.idle_lag_values,
          "Values that mean that there is nothing to replicate yet, such as \"-1\". The lag is then "
          "not reported, and no alert is raised.");
  });
  options.selectors[part].combine = wire::Combine::highest;
  if (name == "milliseconds") unit = std::chrono::milliseconds(1);
  if (name == "microseconds") unit = std::chrono::microseconds(1);
  if (name == "nanoseconds") unit = Nanoseconds(1);
}

void read_replication(config::Fields& fields, ApplicationOptions& options) {
  std::string unit = "entries";
  read_number(fields, Part::position,
              "How far the instance has applied the replicated log. The daemon compares it with the leader's "
              "position, so it needs `leader`.",
              options, [&unit](config::Fields& inner) {
                inner.optional(
                    "unit", config::Choice{&unit, {"entries", "bytes", "timestamp"}},
                    "What the position counts. A timestamp may have any unit, and gives a lag only "
                    "in seconds.");
              });
  if (unit == "bytes") options.position_unit = PositionUnit::bytes;
  if (unit == "timestamp") options.position_unit = PositionUnit::timestamp;
  read_number(fields, Part::leader_position, "The leader's position, if `position` does not select it.",
              options);
  read_duration(fields, Part::lag, "How far a replica is behind, by its own measurement.", options,
                options.lag_unit);
  // The selection of a metric spells it in lower case.
  if (std::ranges::count(options.idle_lag_values, "NaN") > 0) options.idle_lag_values.emplace_back("nan");

  const auto& selectors = options.selectors;
  fields.check("position", options.has_replication(), "'position' or 'lag' is required");
  fields.check("leader_position",
               selectors[Part::leader_position].empty() || !selectors[Part::position].empty(),
               "needs 'position'");
  const auto stars = selectors[Part::leader].stars();
  for (const auto part : {Part::position, Part::leader_position, Part::lag}) {
    // One leader may replicate several databases, each with its own lag.
    const bool is_free = selectors[Part::leader].empty() || (stars == 0 && selectors[Part::position].empty());
    fields.check(inner_key(part), selectors[part].empty() || is_free || selectors[part].stars() == stars,
                 "must have a '*' if 'leader' has one, and otherwise none");
  }
}

void read_queue_names(config::Fields& fields, ApplicationOptions& options) {
  std::string queue, group;
  fields.optional("queue", &queue,
                  "Pointer to the queue's name, for queues in a JSON array. By default, the name is what the "
                  "first `*` matches, or `default` if there is no `*`.");
  fields.optional("group", &group,
                  "The label that names the consumer group, or a pointer to that name. In a pointer, the "
                  "default is what the second `*` matches.");
  const auto& listing = options.queue_selector();
  if (!listing.metric.empty()) {
    const auto label = listing.labels.find(group);
    fields.check("queue", queue.empty(),
                 "needs a JSON response: for metrics, set the queue's label to \"*\"");
    fields.check("group",
                 group.empty() ? listing.stars() < 2 : label != listing.labels.end() && label->second == "*",
                 "must be the label that names the consumer group, and that label must be set to \"*\"");
    for (auto& selector : std::span(options.selectors).subspan(Part::pending)) selector.second_label = group;
    return;
  }
  for (const auto& [part, pointer] : {std::pair(Part::queue, queue), std::pair(Part::group, group)}) {
    options.selectors[part].pointer = pointer;
    fields.check(inner_key(part), pointer.empty() || pointer.starts_with('/'), "must start with '/'");
    fields.check(inner_key(part), options.selectors[part].stars() <= listing.stars(),
                 "has more '*' than the selectors of the values");
  }
}

void read_backlog(config::Fields& fields, ApplicationOptions& options) {
  read_number(fields, Part::pending, "Number of messages in the backlog.", options);
  read_duration(fields, Part::age, "Age of the oldest waiting message. This is a duration, not a timestamp.",
                options, options.age_unit);
  read_number(fields, Part::consumed, "Position or counter of the messages that consumers have finished.",
              options);
  read_number(
      fields, Part::produced,
      "Position or counter of the messages that were added. Without `count`, the backlog is `produced` "
      "minus `consumed`, so both must be positions that survive a restart of the service. It needs no "
      "`*` for the group.",
      options);
  read_number(fields, Part::consumers,
              "Number of connected consumers. It distinguishes stopped consumers from stalled ones.",
              options);

  const auto& selectors = options.selectors;
  const auto is_set = [&selectors](Part part) { return !selectors[part].empty(); };
  fields.check(
      "count",
      is_set(Part::pending) || is_set(Part::age) || (is_set(Part::produced) && is_set(Part::consumed)),
      "'count', 'age', or both 'produced' and 'consumed' are required");
  const auto stars = options.queue_selector().stars();
  for (const auto part : {Part::age, Part::consumed, Part::consumers})
    fields.check(inner_key(part), !is_set(part) || selectors[part].stars() == stars,
                 "must have as many '*' as the other selectors of 'backlog'");
  fields.check("produced", selectors[Part::produced].stars() <= stars,
               "has more '*' than the other selectors of 'backlog'");

  read_queue_names(fields, options);
  fields.optional(
      "shared", &options.shares_queues,
      "Set if a queue's name means the same on all members: they report the same queues, only the leader "
      "reports them, or queues move between them. By default, each member has its own queues.");
}

}  // namespace

void read_measurements(config::Fields& fields, ApplicationOptions& options) {
  fields.object("replication", "Values that give the replication lag.",
                [&](config::Fields& inner) { read_replication(inner, options); });
  const bool has_backlog = fields.object("backlog", "Values that give the backlog of each queue.",
                                         [&](config::Fields& inner) { read_backlog(inner, options); });
  options.monitored_queues = read_name_filter(fields, "queues", "Which queues of `backlog` to monitor.");
  options.queues = read_queue_options(fields);
  for (const auto* key : {"queues", "parked", "consumer_window", "series_limit"})
    fields.check(key, has_backlog || !fields.is_set(key), "needs 'backlog'");
}

void prepare_selectors(ApplicationOptions& options) {
  auto& selectors = options.selectors;
  auto& condition = selectors[Part::only_if];
  condition.combine = wire::Combine::worst;
  condition.accepted = options.only_if_values;

  const auto& listing = options.queue_selector();
  const auto& name_pointer = selectors[Part::queue].pointer;
  const bool lists_groups_only = listing.stars() == 1 && selectors[Part::group].stars() == 1;
  const auto filter_by_queue = [&](wire::Selector& selector) {
    if (name_pointer.empty() && lists_groups_only) return;
    selector.names = options.monitored_queues;
    selector.name_pointer = name_pointer;
  };
  for (auto& selector : std::span(selectors).subspan(Part::pending)) {
    if (selector.stars() > 0) filter_by_queue(selector);
  }
  if (!options.tests_jobs_of(listing)) return;
  condition.second_label = listing.second_label;
  // `queues` does not apply to replication scopes, which still need their state.
  if (!options.tests_jobs_of(selectors[Part::lag])) filter_by_queue(condition);
}

void check_measurements(config::Fields& fields, const ApplicationOptions& options) {
  const auto& selectors = options.selectors;
  fields.check(
      "replication", selectors[Part::position].empty() || options.elects_leader(),
      "'position' is compared with the leader's position: set 'leader' without 'expect: all_active', "
      "or select 'lag' instead");
  // Otherwise several lags would have the same scope.
  const auto& scope = selectors[Part::scope];
  fields.check("scope", scope.empty() || scope.stars() >= selectors[Part::lag].stars(),
               "needs a '*', because 'replication.lag' has one");
}

}  // namespace qw::probes
