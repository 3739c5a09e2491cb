#include <fmt/format.h>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

std::string describe_dead_queue(std::string_view group, std::string_view topic) {
  return fmt::format(
      "the queue {} cannot deliver messages{}, because it has crashed, has no leader or is on a node that is "
      "down.",
      words::quoted(topic), group.empty() ? "" : " to " + words::quoted(group));
}

/// `copy` is "mirror NAME" or "stream NAME".
std::string describe_cut_off_copy(std::string_view copy, std::string_view origin) {
  const auto space = copy.find(' ');
  return fmt::format("the {} {} receives no messages, because it is cut off from its source, the stream {}.",
                     copy.substr(0, space), words::quoted(copy.substr(space + 1)), words::quoted(origin));
}

void find_unavailable_queues(Survey& survey) {
  // Partitions, quorum queues and streams without a leader have codes of their own.
  if (survey.profile().queues_are_shards) return;
  for (const auto* sample : survey.select(metric::kConsumerStatus, is_positive)) {
    if (label(sample, "status") != "leaderless") continue;
    const auto topic = label(sample, "topic");
    const auto group = label(sample, "consumer_group");
    if (!survey.select(metric::kLeaderAbsentSeconds, "scope", topic, is_positive).empty()) continue;
    // The NATS probe reports a mirror, or a stream with a source, as a consumer of its origin.
    const bool is_copy = survey.round().target.system == "nats" && group.contains(' ');
    auto& problem =
        survey.add(ProblemCode::queue_unavailable, sample,
                   is_copy ? describe_cut_off_copy(group, topic) : describe_dead_queue(group, topic));
    problem.text += survey.reason("The cluster reports these nodes as down:", metric::kMembersDown);
    problem.subject = name_consumer(group, topic);
    problem.entry.kind = journal::Kind::consumer;
    problem.first_step =
        "Do not delete and recreate the queue, because that loses its messages or its position.";
    advise_first(
        problem,
        is_copy
            ? fmt::format("Check that the stream {} exists, has a leader and is reachable from this cluster.",
                          words::quoted(topic))
            : step_to_restore_data(survey));
  }
}

Problem& add_backend_down(Survey& survey, const Sample* sample, std::string_view symptom) {
  const auto member = label(sample, "member");
  const auto backend = label(sample, "backend");
  auto text =
      fmt::format("the backend {} on {} {}.", words::quoted(backend), survey.with_host(member), symptom);
  auto statement = fmt::format("backend {}", symptom);
  for (const auto* info : survey.select(metric::kFaultInfo, "backend", backend)) {
    if (label(info, "member") != member) continue;
    text += fmt::format(" Details: {}.", label(info, "reason"));
    statement += fmt::format(": {}", label(info, "reason"));
  }
  auto& problem = survey.add(ProblemCode::backend_down, sample, std::move(text));
  problem.subject = fmt::format("{} {}", member, backend);
  problem.entry.statement = std::move(statement);
  problem.first_step =
      "Check whether the servers of the backend are running and respond to requests. If the failure began "
      "with a deployment, roll it back.";
  return problem;
}

void find_backends_down(Survey& survey) {
  for (const auto* sample : survey.select(metric::kBackendUsableServers, is_zero)) {
    // A disabled or unused backend expects no server, and with one_up the problem is a missing leader.
    const auto backend = label(sample, "backend");
    for (const auto* expected :
         survey.select(metric::kBackendExpectedServers, "backend", backend, is_positive)) {
      if (label(expected, "member") == label(sample, "member") && label(expected, "expect") != "one_up")
        add_backend_down(survey, sample, "has no usable server").text +=
            " If the backend is stopped on purpose, as after a blue-green switch, disable its servers in the "
            "proxy or set `expect: ignore` for it.";
    }
  }
  for (const auto* sample : survey.select(metric::kBackendAllRequestsFailing, is_positive))
    add_backend_down(survey, sample, "fails every request");
}

void find_stopped_clones(Survey& survey) {
  const auto instances = survey.metric_of(ProblemCode::clone_stopped);
  for (const auto* sample : survey.select(instances, is_zero)) {
    const auto scope = label(sample, "scope");
    if (!survey.select(instances, "scope", scope, is_positive).empty()) continue;
    const auto text =
        fmt::format("the cloned resource {} is enabled but has no working instance.", words::quoted(scope));
    survey.add(ProblemCode::clone_stopped, sample, text, {"member"});
  }
}

void find_missing_names(Survey& survey) {
  for (const auto* sample : survey.select(metric::kDnsNameMissing, is_positive)) {
    auto& problem = survey.add(
        ProblemCode::name_missing, sample,
        fmt::format("no resolver returns an address for {}.", words::quoted(label(sample, "name"))));
    for (const auto* info : survey.select(metric::kFaultInfo, "name", label(sample, "name"))) {
      if (label(info, "what") == "dns_name_missing")
        problem.text += fmt::format(" Details: {}.", label(info, "reason"));
    }
    problem.first_step =
        !survey.down().names.empty()
            ? "Check the DNS servers that do not respond. Then query the authoritative servers for the name."
            : "Query the authoritative servers for the name. If they have no record, create it. Otherwise, "
              "check the resolvers.";
  }
}

}  // namespace

void find_unavailable_resources(Survey& survey) {
  find_unavailable_queues(survey);
  find_backends_down(survey);
  find_stopped_clones(survey);
  find_missing_names(survey);
}

Judgement judge_backend(const Problem& open, Survey& survey) {
  const auto judgement = judge_by_sample(open, survey);
  if (judgement.state != State::healthy || open.metric != metric::kBackendAllRequestsFailing)
    return judgement;
  const auto has_sample = [&](std::string_view name, Survey::Test test) {
    return std::ranges::any_of(
        survey.select(name, "backend", open.labels.get("backend"), test),
        [&open](const Sample* sample) { return label(sample, "member") == open.labels.get("member"); });
  };
  // The series of the failures disappears when the backend gets no requests.
  const bool is_idle =
      !has_sample(open.metric, nullptr) && has_sample(metric::kBackendUsableServers, is_positive);
  return is_idle ? Judgement{State::unknown, Doubt::idle} : judgement;
}

}  // namespace qw::health
