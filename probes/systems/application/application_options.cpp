#include "probes/systems/application/application_options.hpp"

#include <fmt/format.h>

#include "daemon/core/base/text.hpp"
#include "probes/systems/application/measurement_options.hpp"
#include "probes/systems/application/patroni_mode.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;

void read_condition(config::Fields& fields, wire::Selector& selector, std::vector<std::string>& values,
                    bool may_test_jobs = false) {
  read_selector(fields, selector, may_test_jobs ? "condition" : "scope", may_test_jobs ? 2 : 1);
  fields.optional("values", &values, "Values for which the condition is true.");
  fields.check("values", !values.empty(), "needs at least one value");
}

/// A further value comes from the same response as the claim. If `leader` is a metric, it is a metric with
/// the same "*". Without `leader`, a measurement takes its place for `instance` and `scope`.
void read_value(config::Fields& fields, std::string_view key, Part part, std::string_view doc,
                ApplicationOptions& options) {
  const auto& leader = options.selectors[Part::leader];
  const auto& stand_in = part == Part::instance ? options.first_selector(Part::position)
                         : part == Part::scope  ? options.selectors[Part::lag]
                                                : leader;
  const auto& claim = leader.empty() ? stand_in : leader;
  auto& selector = options.selectors[part];
  std::string text;
  fields.optional(key, &text, doc);
  if (text.empty()) return;
  fields.check(key, !claim.empty(), "needs 'leader'");
  if (claim.metric.empty()) {
    fields.check(key, text.starts_with('/'), "must start with '/'");
    selector.pointer = text;
  } else {
    fields.check(key, part == Part::epoch || part == Part::progress,
                 "needs a JSON response, but the other selectors name metrics");
    fields.check(key, !text.starts_with('/'), "expected a metric name, because 'leader' names a metric");
    selector.metric = text;
    selector.labels = claim.labels;
    std::erase_if(selector.labels, [](const auto& label) { return label.second != "*"; });
  }
  fields.check(key, selector.stars() <= (part == Part::instance ? 0 : claim.stars()),
               "has a '*' that corresponds to no scope in 'leader'");
}

void read_selectors(config::Fields& fields, ApplicationOptions& options) {
  auto& claim = options.selectors[Part::leader];
  fields.object("leader",
                "Condition under which an instance is the leader. If the value is missing, the instance's "
                "role is unknown.",
                [&](config::Fields& inner) { read_condition(inner, claim, options.leader_values); });
  read_measurements(fields, options);
  const auto& first = claim.empty() ? options.first_selector(Part::position) : claim;

  const auto further = [&](std::string_view key, Part part, std::vector<std::string>& values,
                           std::string_view doc) {
    auto& selector = options.selectors[part];
    const bool may_test_jobs = part == Part::only_if;
    fields.object(key, doc,
                  [&](config::Fields& inner) { read_condition(inner, selector, values, may_test_jobs); });
    fields.check(
        key, selector.empty() || selector.metric.empty() == first.metric.empty(),
        "must match the other selectors, because all read one response: only pointers or only metrics");
    if (may_test_jobs && claim.stars() == 0) {
      fields.check(key,
                   selector.stars() <=
                       std::max(options.selectors[Part::lag].stars(), options.queue_selector().stars()),
                   "has more '*' than 'leader', 'replication.lag' and the selectors of 'backlog'");
    } else {
      fields.check(key, selector.stars() <= claim.stars(), "has more '*' than 'leader'");
    }
    fields.check(key,
                 selector.empty() || part == Part::only_if || !claim.empty() || !options.has_measurements(),
                 "needs 'leader'");
  };
  further(
      "only_if", Part::only_if, options.only_if_values,
      "Condition under which the response is reliable. Otherwise the instance's role, lag and backlog "
      "are unknown. With a `*`, it tests each scope of `leader`, or else each queue or replication scope.");
  further("not_leader", Part::not_leader, options.not_leader_values,
          "Condition under which an instance is known not to be the leader, for example because it is "
          "stopped. It overrides `leader` and `only_if`.");
  further("follower", Part::follower, options.follower_values,
          "Condition under which an instance is connected to a leader. It proves that a leader exists while "
          "the leader's own role is unknown.");
  further("old_version", Part::old_version, options.old_version_values,
          "Condition under which an instance is too old to report `follower` and `instance`. Their absence "
          "then raises no alert.");

  read_value(fields, "epoch", Part::epoch,
             "Pointer or metric: an integer that increases with each new leader.", options);
  read_value(fields, "progress", Part::progress,
             "Pointer or metric: a value that a working leader changes at least every 5 minutes.", options);
  read_value(fields, "instance", Part::instance,
             "Pointer to the instance's name. The name is compared with the holder of `lock` and is used to "
             "detect load balancers.",
             options);
  read_value(fields, "scope", Part::scope,
             "Pointer to the name of the instance's group, if there are several groups with one leader each.",
             options);
}

void read_login(config::Fields& fields, ApplicationOptions& options) {
  config::SecretFile token, password;
  std::string username;
  fields.optional("token_file", &token, "A bearer token.");
  fields.optional("username", &username, "Username for basic authentication.");
  fields.optional("password_file", &password, "Password for basic authentication.");
  fields.check("password_file", username.empty() == password.source.empty(),
               "'username' and 'password_file' must be set together");
  fields.check("token_file", username.empty() || token.source.empty(), "cannot be combined with 'username'");
  options.token = username.empty() ? HttpMember::Token::bearer(token.value)
                                   : HttpMember::Token::basic(username, password.value);
  options.token.shows_denials = false;
  if (options.token.value.empty()) options.token.keys = "'token_file', or 'username' and 'password_file'";
}

void read_lock(config::Fields& fields, ApplicationOptions& options) {
  fields.object("lock", "The lock used for leader election. Another target of this daemon must read it.",
                [&](config::Fields& inner) {
                  std::string target, name;
                  inner.required("target", &target, "The target that reads the lock, as system/name.");
                  inner.required("scope", &name,
                                 "The lock's name, as listed in that target's `locks` or `leases`.");
                  const auto parts = split(target, '/');
                  inner.check("target", parts.size() == 2, "expected system/name, as in consul/discovery");
                  if (parts.size() == 2)
                    options.lock = {{std::string(parts[0]), std::string(parts[1])}, name};
                });
}

}  // namespace

const wire::Selector& ApplicationOptions::first_selector(Part from) const {
  const auto later = std::span(selectors).subspan(from);
  const auto found = std::ranges::find(later, false, &wire::Selector::empty);
  return found == later.end() ? selectors[from] : *found;
}

std::string_view key_of(Part part) {
  static constexpr std::array<std::string_view, Part::parts> kKeys{"leader",
                                                                   "only_if",
                                                                   "not_leader",
                                                                   "follower",
                                                                   "old_version",
                                                                   "epoch",
                                                                   "progress",
                                                                   "instance",
                                                                   "scope",
                                                                   "replication.position",
                                                                   "replication.leader_position",
                                                                   "replication.lag",
                                                                   "backlog.count",
                                                                   "backlog.age",
                                                                   "backlog.consumed",
                                                                   "backlog.produced",
                                                                   "backlog.consumers",
                                                                   "backlog.queue",
                                                                   "backlog.group"};
  return kKeys.at(part);
}

void read_selector(config::Fields& fields, wire::Selector& selector, std::string_view wildcard,
                   std::size_t most_stars) {
  fields.optional(
      "pointer", &selector.pointer,
      fmt::format("JSON pointer into the response. A `*` segment creates one {} per key.", wildcard));
  fields.optional("metric", &selector.metric,
                  "Metric name, used instead of `pointer` if the response is in the Prometheus text format.");
  fields.optional(
      "labels", &selector.labels,
      fmt::format("Labels that the series must have. The value \"*\" creates one {} per label value.",
                  wildcard));
  fields.check("pointer", selector.pointer.empty() != selector.metric.empty(),
               "needs either 'pointer' or 'metric'");
  fields.check("pointer", selector.pointer.empty() || selector.pointer.starts_with('/'),
               "must start with '/', as in /leader/isLeader");
  fields.check("labels", selector.labels.empty() || !selector.metric.empty(), "needs 'metric'");
  fields.check(selector.metric.empty() ? "pointer" : "labels", selector.stars() <= most_stars,
               most_stars == 1 ? "may contain at most one '*'" : "may contain at most two '*'");
}

ApplicationOptions read_application_options(config::Fields& fields) {
  ApplicationOptions options;
  std::optional<std::uint64_t> port;
  fields.optional("port", &port,
                  "Port of the members that are listed without one. Defaults to that of the scheme.");
  fields.check("port", !port || (*port >= 1 && *port <= 65'535), "must be between 1 and 65535");
  options.access = read_http_access(
      fields, static_cast<std::uint16_t>(std::clamp<std::uint64_t>(port.value_or(80), 1, 65'535)),
      "URL of every instance, without a path. Do not use a Service or load balancer.");

  fields.optional("path", &options.path,
                  "Path to GET on each instance. The body is evaluated regardless of the HTTP status.");
  fields.check("path", options.path.starts_with('/') && !options.path.contains(' '),
               "must start with '/' and contain no spaces");
  read_login(fields, options);
  read_selectors(fields, options);
  prepare_selectors(options);

  std::string expect;
  fields.optional(
      "expect", config::Choice{&expect, {"one_leader", "one_per_scope", "all_active"}},
      "Use `all_active` if all instances are active by design and there is no leader (a Prometheus pair, "
      "Airflow schedulers). The default is one leader, per scope if there are scopes.");
  options.all_active = expect == "all_active";
  const bool scoped = options.selectors[Part::leader].stars() > 0 || !options.selectors[Part::scope].empty();
  fields.check(
      "leader",
      options.all_active || options.elects_leader() || (expect.empty() && options.has_measurements()),
      options.has_measurements() ? "is required, because 'expect' asks for a leader"
                                 : "is required unless 'expect' is all_active, or the target selects "
                                   "'replication' or 'backlog'");
  fields.check("expect", expect != "one_per_scope" || scoped, "needs a '*' in 'leader', or 'scope'");
  fields.check("expect", expect != "one_leader" || !scoped,
               "must be one_per_scope, because 'scope' or a '*' in 'leader' allows several leaders");
  fields.check("progress", !options.all_active || options.selectors[Part::progress].empty(),
               "applies only to a leader, but 'expect' is all_active");

  fields.optional(
      "failover_time", &options.failover_time,
      "How long a normal failover may leave the application without a leader. Use twice the lock's TTL.");
  fields.optional("settling", &options.settling,
                  "How long two instances may both report being the leader during a clean handover, for "
                  "example because responses are cached.");
  fields.optional(
      "fenced", &options.fenced,
      "Set if a stale leader cannot write, because writes go through Raft or carry a fencing token.");
  fields.optional(
      "silent_standbys", &options.standbys_refuse,
      "Set if only the leader listens. A refused connection then means that the instance is a standby.");

  read_patroni_mode(fields, options);
  check_measurements(fields, options);

  read_lock(fields, options);
  fields.check("lock", !options.lock || (!scoped && options.elects_leader()),
               "needs 'expect: one_leader', because one lock elects one leader");
  return options;
}

}  // namespace qw::probes
