// Monitors the backlogs and pollers of Temporal task queues, and workflows that keep failing. Checks that
// every frontend responds, and queries one for the task queues. The HTTP API does not report shard ownership.
#include <fmt/format.h>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/systems/temporal/temporal_queue.hpp"

namespace qw::probes {
namespace {

struct TemporalOptions {
  Access access;
  config::SecretFile token;
  std::vector<std::string> namespaces{"default"}, task_queues;
  QueueOptions queues;
  std::string clock_profile = "queues";
};

class Temporal final : public MemberProbe<HttpMember, std::string> {
 public:
  Temporal(const Clock& clock, std::deque<HttpMember> members, const TemporalOptions& options)
      : MemberProbe(clock, std::move(members)) {
    traits_.consumers = options.queues.detail;
    traits_.clock_profile = options.clock_profile;
    for (const auto& space : options.namespaces) {
      for (const auto& name : options.task_queues) queues_.emplace_back(space, name, options.queues);
    }
  }

 private:
  using FrontendAnswer = Answer<std::string>;

  Task<Result<FrontendAnswer>> query_member(HttpMember& member, bool /*is_confirmation*/,
                                            SteadyTime deadline) override {
    const auto response = co_await member.get("/api/v1/system-info", &wire::parse_temporal_version, deadline);
    if (response) co_return FrontendAnswer{member.name(), response->times, response->value};
    const auto& error = response.error();
    const bool no_api = error.kind() == ErrorKind::protocol || error.kind() == ErrorKind::refused;
    co_return std::unexpected(error.reworded(
        error.message() +
        (no_api ? " (the HTTP API requires Temporal 1.22 or later, and listens on frontend.rpc.httpPort)"
                : "")));
  }

  Facts read(std::span<const FrontendAnswer> /*answers*/) override {
    Facts facts;
    facts.traits = traits_;
    facts.traits.lists_all_consumers = true;
    return facts;
  }

  bool queries_cluster() const override { return true; }
  Task<void> query_cluster(std::span<const FrontendAnswer> answers, Facts& into,
                           SteadyTime deadline) override {
    auto& server = client_of(answers[failures_ % answers.size()]);
    const auto date = std::ranges::find(into.clocks, server.name(), &ClockReading::member);
    const auto now = date == into.clocks.end() ? clock().wall() : date->remote;

    std::vector<TemporalQueue*> counted;
    for (auto& queue : queues_) {
      const auto response = co_await queue.fetch_counts(server, now, deadline);
      if (response) {
        counted.push_back(&queue);
      } else {
        into.warnings.push_back(
            gap(GapPart::queues, gap_reason(response.error()),
                "task queue " + queue.topic() + " is not monitored: " + response.error().message()));
      }
    }
    if (counted.empty()) ++failures_;

    // Queues that are skipped now are still due in the next round.
    const auto enough = half_way(deadline);
    auto longest_waiting = counted;
    std::ranges::sort(longest_waiting, {},
                      [](const TemporalQueue* queue) { return std::pair(queue->last_listed(), queue); });
    for (auto* const queue : longest_waiting) {
      auto& budget = budgets_[queue->space()];
      if (queue->are_workflows_due() && budget.allows(clock().steady()) && clock().steady() < enough) {
        const auto response = co_await queue->fetch_workflows(server, budget, deadline);
        if (!response)
          into.warnings.push_back(gap(GapPart::workflows, gap_reason(response.error()),
                                      "the workflows in task queue " + queue->topic() +
                                          " are not monitored: " + response.error().message()));
      }
    }

    std::map<std::string, TemporalActivitiesByQueue> activities;  // by namespace
    for (const auto* const queue : counted) queue->add_activities(activities[queue->space()]);
    for (const auto* const queue : counted)
      queue->add_backlogs(server.name(), activities[queue->space()], into);
  }

  Traits traits_;
  std::vector<TemporalQueue> queues_;
  std::map<std::string, TemporalListBudget> budgets_;  ///< by namespace
  std::size_t failures_ = 0;                           ///< each failure selects the next frontend
};

ProbeMaker read_temporal(config::Fields& fields) {
  TemporalOptions options;
  options.access = read_http_access(
      fields, 7243, "HTTP addresses of the frontends or their load balancer. The default port is 7243.");
  fields.optional("token_file", &options.token,
                  "File that contains a token or API key with Read on the namespaces. Required if the server "
                  "has an authorizer.");

  fields.optional("namespaces", &options.namespaces,
                  "Namespaces in which each of `task_queues` is monitored. Outside `default`, the `topic` "
                  "label is `namespace/queue`.");
  fields.required("task_queues", &options.task_queues,
                  "Names of the task queues to monitor. Temporal cannot list them.");
  const auto count = options.namespaces.size() * options.task_queues.size();
  fields.check("task_queues", count > 0 && count <= 500,
               "expected 1 to 500 task queues across all namespaces");
  for (const auto& name : options.task_queues)
    fields.check("task_queues", !name.empty() && name.find_first_of("'\\") == std::string::npos,
                 "a name must not be empty or contain a quote or backslash");
  options.queues = read_queue_options(fields);
  clock_profile_field(fields, options.clock_profile);

  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access, HttpMember::Token::bearer(options.token.value));
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Temporal>(context.clock, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr std::string_view kTemporalAdvice = "Add `task_queues`. See `quorumwatch probes temporal`.";
constexpr KnownProgram kTemporalPrograms[] = {
    {.program = "temporal-server", .listens_on = 7233, .probe_port = 7243, .advice = kTemporalAdvice},
    {.program = "temporal", .listens_on = 7233, .probe_port = 7243, .advice = kTemporalAdvice},
};

void add_temporal_variables(RunbookVariables& variables) {
  add_http_variables(variables, 7243);
  // Outside the namespace `default`, a queue is named NAMESPACE/QUEUE.
  std::string_view space = "default";
  auto queue = variables.label("topic");
  for (const auto& other : variables.values("namespaces")) {
    if (other == "default" || !queue.starts_with(other + "/")) continue;
    space = other;
    queue.remove_prefix(other.size() + 1);
    break;
  }
  variables.add("TEMPORAL_NAMESPACE", space);
  variables.add("TEMPORAL_QUEUE", queue);
  variables.add("TEMPORAL_QUEUE_PATH", queue.empty()
                                           ? ""
                                           : fmt::format("/api/v1/namespaces/{}/task-queues/{}",
                                                         percent_encode(space), percent_encode(queue)));
}

}  // namespace

extern const ProbeKind kTemporal;
const ProbeKind kTemporal{
    .system = "temporal",
    .summary = "Temporal task queues, probed through the HTTP API (1.22 and later)",
    .asks =
        "GET /api/v1/system-info from every frontend, and task queues from one frontend. If a count is "
        "suspect, the 50 newest running workflows, twice per `consumer_window`; otherwise 20 older ones, "
        "less often. Requires Read on the "
        "namespace.",
    .metrics = {},
    .read = read_temporal,
    .programs = kTemporalPrograms,
    .runbook_variables = add_temporal_variables,
};

}  // namespace qw::probes
