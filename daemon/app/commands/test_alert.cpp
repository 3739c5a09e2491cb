#include "daemon/app/commands/test_alert.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/io_context.hpp>
#include <ostream>
#include <span>

#include "daemon/alerting/notify/test_alert.hpp"
#include "daemon/app/commands/find_members.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

using Receivers = Result<notify::TestRoute>;

/// The labels that name the requested consumer. RabbitMQ has no groups. Elsewhere, only a probe could tell a
/// queue from a group, so a queue is named with `--label`.
Labels requested_consumer(const Flags& flags, std::string_view system) {
  Labels labels;
  if (!flags.consumer.empty()) labels.set(system == "rabbitmq" ? "topic" : "consumer_group", flags.consumer);
  for (const auto& [name, value] : flags.labels) {
    if (name == "consumer_group" || name == "topic") labels.set(name, value);
  }
  return labels;
}

/// Null if none matches.
const ConsumerTuning* entry_of(const Labels& consumer, const config::TargetCommon& target) {
  return target.tuning ? target.tuning->find(consumer.get("consumer_group"), consumer.get("topic")) : nullptr;
}

/// The labels that an alert of this target has before the external labels and relabelling. Later sources take
/// precedence.
Labels test_alert_labels(const Flags& flags, const config::Config& config,
                         const config::TargetCommon& target) {
  Labels labels;
  for (const auto& [name, value] : config.rules.scrape_labels) labels.set(name, value);
  for (const auto& [name, value] : target.labels) labels.set(name, value);
  const auto consumer = requested_consumer(flags, target.system);
  if (const auto* const entry = entry_of(consumer, target)) {
    for (const auto& [name, value] : entry->labels) labels.set(name, value);
  }
  for (const auto& [name, value] : consumer) labels.set(name, value);
  labels.set("system", target.system);
  labels.set("target", target.name);
  labels.set("severity", flags.severity);
  for (const auto& [name, value] : flags.labels) labels.set(name, value);
  labels.set("alertname", notify::kTestAlert);
  return labels;
}

Task<void> send_into(net::Net& net, const Clock& clock, const notify::HttpEndpoint& to, const Alert& alert,
                     const std::string& group_label, Receivers& into) {
  into = co_await notify::send_test_alert(net, clock, to, alert, group_label);
}

/// One result per Alertmanager.
std::vector<Receivers> send_to_all(const notify::Options& options, const Alert& alert, const Clock& clock) {
  const auto& alertmanagers = options.alertmanagers;
  asio::io_context io(1);
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  std::vector<Receivers> results(alertmanagers.size(), fail(ErrorKind::internal, "internal error"));
  async::TaskGroup tasks(io.get_executor(), [](std::string_view task, const std::string& what) {
    log::error("an internal task failed (this is a bug)", {{"task", std::string(task)}, {"what", what}});
  });
  for (std::size_t i = 0; i < results.size(); ++i)
    tasks.spawn("test alert",
                send_into(net, clock, alertmanagers[i], alert, options.group_label, results[i]));
  while (tasks.size() > 0) io.run_one();
  return results;
}

/// The name of an entry with `group_by` tests the route of its discovery alert.
Result<config::TargetCommon> only_target(const config::Config& config, const std::string& requested,
                                         std::ostream& err) {
  std::vector<config::TargetConfig> chosen;
  for (const auto* list : {&config.targets, &config.templates}) {
    for (const auto& target : *list) {
      if (requested.empty() || is_named(target, requested)) chosen.push_back(target);
    }
  }
  if (chosen.empty() && !config.templates.empty())
    chosen = find_members(config, std::span(&requested, 1), err).targets;
  if (chosen.empty()) return fail(ErrorKind::config, unknown_target(config, requested));
  if (chosen.size() == 1) return chosen.front().common;
  return fail(ErrorKind::config, fmt::format("several targets are named '{0}'; add the system, as in {1}/{0}",
                                             requested, chosen.front().common.system));
}

}  // namespace

int test_alert_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  Inputs inputs;
  if (!read_inputs(flags, inputs)) return kBadUsage;
  const auto& config = inputs.config;
  const auto refuse = [&err](std::string_view message) {
    err << "quorumwatch: " << message << '\n';
    return kBadUsage;
  };
  if (config.alerting.alertmanagers.empty())
    return refuse("test-alert needs a --config.file that lists `alertmanagers`");
  const auto target = only_target(config, flags.target, err);
  if (!target) return refuse(target.error().message());
  const auto options = notify_options(config);
  if (!options) return refuse(options.error().message());

  if (!flags.consumer.empty() && entry_of(requested_consumer(flags, target->system), *target) == nullptr) {
    out << fmt::format(
        "no entry of `consumers` matches '{}', so the alert has the target's labels; an entry with `topic` "
        "needs --label=topic=NAME\n",
        sanitize(flags.consumer));
  }

  const SystemClock clock;
  Alert alert;
  alert.labels = test_alert_labels(flags, config, *target);
  alert.annotations.set("summary", "Test alert. No action is needed.");
  alert.annotations.set("description",
                        fmt::format("{} {}: `quorumwatch test-alert` was run on {} to test alert routing.",
                                    target->system, target->name, options->instance));
  alert.starts_at = clock.wall();
  if (!options->dress(alert.labels)) {
    err << "quorumwatch: the test alert was not sent, because alerting.relabel drops it\n";
    return 1;
  }
  std::string labels;
  for (const auto& [name, value] : alert.labels)
    labels += fmt::format("{}{}=\"{}\"", labels.empty() ? "" : ", ", name, sanitize(value));
  out << fmt::format("sending {{{}}}\n", labels);

  int code = 0;
  const auto results = send_to_all(*options, alert, clock);
  for (std::size_t i = 0; i < results.size(); ++i) {
    const auto url = options->alertmanagers[i].url.print();
    const auto& route = results[i];
    if (!route) {
      err << fmt::format("quorumwatch: {}: {}\n", url, route.error().message());
      code = 1;
      continue;
    }
    out << fmt::format("{}: accepted{}{}\n", url, route->receivers.empty() ? "" : ", routed to ",
                       fmt::join(route->receivers, ", "));
    for (const auto& receiver : route->ungrouped) {
      err << fmt::format(
          "quorumwatch: warning: {0}: the route to {1} does not group by '{2}', so a new fault can join a "
          "page that was already acknowledged; add {2} to the route's group_by\n",
          url, receiver, options->group_label);
    }
  }
  return code;
}

}  // namespace qw
