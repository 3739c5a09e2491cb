#include "probes/systems/application/application_options.hpp"

#include "daemon/base/text.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;

void read_condition(config::Fields& fields, wire::Selector& selector, std::vector<std::string>& values) {
  fields.optional("pointer", &selector.pointer,
                  "A JSON pointer into the answer; a step `*` makes a scope of each key.");
  fields.optional("metric", &selector.metric,
                  "In place of a pointer, where the answer is a page of metrics.");
  fields.optional("labels", &selector.labels,
                  "What the metric's series must have; the value \"*\" makes a scope of each.");
  fields.optional("values", &values, "The values that mean yes.");
  fields.check("pointer", selector.pointer.empty() != selector.metric.empty(),
               "needs either 'pointer' or 'metric'");
  fields.check("pointer", selector.pointer.empty() || selector.pointer.starts_with('/'),
               "a pointer begins with '/', as in /leader/isLeader");
  fields.check("labels", selector.labels.empty() || !selector.metric.empty(), "needs 'metric'");
  fields.check(selector.metric.empty() ? "pointer" : "labels", selector.stars() <= 1,
               "may have one '*' at most");
  fields.check("values", !values.empty(), "needs at least one value");
}

/// A further value stands in the same answer as the claim: beside a metric it is a metric with the same "*".
void read_value(config::Fields& fields, std::string_view key, Part part, std::string_view doc,
                ApplicationOptions& options) {
  const auto& claim = options.selectors[Part::leader];
  auto& selector = options.selectors[part];
  std::string text;
  fields.optional(key, &text, doc);
  if (text.empty()) return;
  fields.check(key, !claim.empty(), "needs 'leader'");
  if (claim.metric.empty()) {
    fields.check(key, text.starts_with('/'), "a pointer begins with '/'");
    selector.pointer = text;
  } else {
    fields.check(key, part == Part::epoch || part == Part::progress,
                 "needs an answer in JSON, and 'leader' names a metric");
    fields.check(key, !text.starts_with('/'), "expected the name of a metric, since 'leader' names one");
    selector.metric = text;
    selector.labels = claim.labels;
    std::erase_if(selector.labels, [](const auto& label) { return label.second != "*"; });
  }
  fields.check(key, selector.stars() <= (part == Part::instance ? 0 : claim.stars()),
               "has a '*' that stands for no scope of 'leader'");
}

void read_selectors(config::Fields& fields, ApplicationOptions& options) {
  auto& claim = options.selectors[Part::leader];
  fields.object("leader",
                "Where an instance says whether it leads. Without a value there its claim is unknown.",
                [&](config::Fields& inner) { read_condition(inner, claim, options.leader_values); });
  const auto further = [&](std::string_view key, Part part, std::vector<std::string>& values,
                           std::string_view doc) {
    auto& selector = options.selectors[part];
    fields.object(key, doc, [&](config::Fields& inner) { read_condition(inner, selector, values); });
    fields.check(
        key,
        selector.empty() ||
            (selector.metric.empty() == claim.metric.empty() && selector.stars() <= claim.stars()),
        "must be of the same kind as 'leader': both pointers or both metrics, and no '*' of its own");
  };
  further("only_if", Part::only_if, options.only_if_values,
          "Where it says whether that can be believed; else its claim is unknown.");
  further("follower", Part::follower, options.follower_values,
          "Where it says that it hears from a leader now. That stands in for a leader whose own claim is "
          "unknown.");
  read_value(fields, "epoch", Part::epoch,
             "Pointer or metric: a whole number that rises with each new leader.", options);
  read_value(fields, "progress", Part::progress,
             "Pointer or metric: a value that a working leader changes at least every 5 minutes.", options);
  read_value(fields, "instance", Part::instance,
             "Pointer: who it says it is. It is compared with the holder of `lock`, and tells a load "
             "balancer from an instance.",
             options);
  read_value(fields, "scope", Part::scope,
             "Pointer: the name of what it leads, where instances belong to several groups.", options);
}

void read_login(config::Fields& fields, ApplicationOptions& options) {
  config::SecretFile token, password;
  std::string username;
  fields.optional("token_file", &token, "A bearer token.");
  fields.optional("username", &username, "A user for basic authentication.");
  fields.optional("password_file", &password, "That user's password.");
  fields.check("password_file", username.empty() == password.source.empty(),
               "username and password_file go together");
  fields.check("token_file", username.empty() || token.source.empty(), "contradicts 'username': choose one");
  options.token = username.empty() ? HttpMember::Token::bearer(token.value)
                                   : HttpMember::Token::basic(username, password.value);
}

void read_lock(config::Fields& fields, ApplicationOptions& options) {
  fields.object("lock", "The lock by which it elects, which another target of this daemon reads.",
                [&](config::Fields& inner) {
                  std::string target, name;
                  inner.required("target", &target, "That target, as system/name.");
                  inner.required("scope", &name, "The lock as it stands under `locks` or `leases` there.");
                  const auto parts = split(target, '/');
                  inner.check("target", parts.size() == 2, "expected system/name, as in consul/discovery");
                  if (parts.size() == 2)
                    options.lock = {{std::string(parts[0]), std::string(parts[1])}, name};
                });
}

}  // namespace

ApplicationOptions read_application_options(config::Fields& fields) {
  ApplicationOptions options;
  options.access = read_http_access(
      fields, 80, "Every instance's own URL without a path, and not that of a Service or load balancer.");
  fields.optional("path", &options.path,
                  "What is asked of each with GET. The body counts, whatever the status is.");
  fields.check("path", options.path.starts_with('/') && !options.path.contains(' '),
               "begins with '/' and has no blanks");
  read_login(fields, options);
  read_selectors(fields, options);
  std::string expect;
  fields.optional("expect", config::Choice{&expect, {"one_leader", "one_per_scope", "all_active"}},
                  "`all_active` where all instances work on purpose (a pair of Prometheus, Airflow's "
                  "schedulers): nobody leads then. By default one leads, in each scope if there are any.");
  options.all_active = expect == "all_active";
  const bool scoped = options.selectors[Part::leader].stars() > 0 || !options.selectors[Part::scope].empty();
  fields.check("leader", options.all_active || !options.selectors[Part::leader].empty(),
               "is needed, unless 'expect' is all_active");
  fields.check("expect", expect != "one_per_scope" || scoped, "needs a '*' in 'leader', or 'scope'");
  fields.check("expect", expect != "one_leader" || !scoped,
               "a '*' in 'leader', or 'scope', makes several leaders: say one_per_scope");
  fields.check("progress", !options.all_active || options.selectors[Part::progress].empty(),
               "is that of a leader, and 'expect' is all_active");
  fields.optional("failover_time", &options.failover_time,
                  "How long it may be without a leader by design: twice the time-to-live of its lock.");
  fields.optional("settling", &options.settling,
                  "How long two may say that they lead in a clean hand-over, as where the answer is cached.");
  fields.optional(
      "fenced", &options.fenced,
      "A deposed leader can do no harm, since it writes through raft or with a token that is checked.");
  fields.optional(
      "silent_standbys", &options.silent_standbys,
      "Only the leader listens, so that a refused connection means that the instance does not lead.");
  read_lock(fields, options);
  fields.check("lock", !options.lock || (!scoped && !options.all_active),
               "one lock elects one leader: it goes with one_leader alone");
  return options;
}

}  // namespace qw::probes
