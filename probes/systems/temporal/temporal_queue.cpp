#include "probes/systems/temporal/temporal_queue.hpp"

#include <fmt/format.h>
#include "daemon/base/shown_name.hpp"
#include "daemon/net/url.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kWorkflowTasks = 0, kActivityTasks = 1;
/// The newest that run; each costs a request.
constexpr std::size_t kMostSampled = 50;
/// The server repeats its statistics for 5 s, the age of the oldest task among them.
constexpr Nanoseconds kTemporalCache = std::chrono::seconds(6);

}  // namespace

Nanoseconds true_task_age(Nanoseconds told, Nanoseconds before, Nanoseconds since) {
  // A young one is taken at its word, so that a busy queue shows no age that it does not have.
  const bool same_task = told >= kTemporalCache && before + since < told + kTemporalCache;
  return same_task ? std::max(told, before + since) : told;
}

TemporalQueue::TemporalQueue(const std::string& space, std::string name, const QueueOptions& options)
    : space_(space),
      path_("/api/v1/namespaces/" + net::encode_part(space)),
      name_(std::move(name)),
      topic_(space == "default" ? name_ : space + "/" + name_),
      window_(options.detail.window),
      parked_(!options.worked.wants(topic_)) {}

Task<Result<void>> TemporalQueue::ask_counts(HttpMember& server, WallTime now, SteadyTime deadline) {
  now_ = now;
  const auto last = asked_.received;
  for (std::size_t kind = 0; kind < counts_.size(); ++kind) {
    auto told = co_await server.get(fmt::format("{}/task-queues/{}?reportStats=true&taskQueueType={}", path_,
                                                net::encode_part(name_), kind + 1),
                                    &wire::parse_temporal_queue, deadline);
    if (!told) co_return std::unexpected(told.error());
    told->value.oldest = true_task_age(told->value.oldest, counts_[kind].oldest, told->asked.received - last);
    counts_[kind] = std::move(told->value);
    asked_ = told->asked;
  }
  co_return Result<void>();
}

/// A poll waits for up to a minute, and its worker is listed for minutes after it is gone. A poll that were
/// still open would have taken a task that has waited.
std::uint64_t TemporalQueue::count_workers(std::size_t kind) const {
  const auto patience =
      counts_[kind].oldest >= window_ ? window_ : std::max<Nanoseconds>(window_, std::chrono::minutes(2));
  return static_cast<std::uint64_t>(
      std::ranges::count_if(counts_[kind].polls, [&](WallTime at) { return now_ - at < patience; }));
}

bool TemporalQueue::is_in_doubt() const {
  return count_workers(kWorkflowTasks) == 0 || std::ranges::any_of(counts_, [this](const auto& told) {
           return !told.waiting || told.oldest >= window_ / 2;
         });
}

Task<Result<void>> TemporalQueue::ask_workflows(HttpMember& server, TemporalListBudget& budget,
                                                SteadyTime deadline) {
  listed_ = asked_.received;
  budget.spend(listed_);
  // Servers before 1.30 do not know this attribute.
  auto sample = co_await take_sample(server, " AND TemporalReportedProblems IS NOT NULL", deadline);
  const auto troubled = sample.value_or(Sample()).tasks[kWorkflowTasks];
  if (!sample || is_in_doubt()) {
    budget.spend(listed_);
    sample = co_await take_sample(server, "", deadline);
  }
  sample_ = sample.value_or(Sample());
  if (auto& tasks = sample_.tasks[kWorkflowTasks]; troubled.attempts > tasks.attempts) {
    tasks.attempts = troubled.attempts;
    tasks.hardest = troubled.hardest;
  }
  if (!sample) co_return std::unexpected(sample.error());
  sampled_ = asked_.received;
  co_return Result<void>();
}

Task<Result<TemporalQueue::Sample>> TemporalQueue::take_sample(HttpMember& server, std::string condition,
                                                               SteadyTime deadline) const {
  const auto query = fmt::format("ExecutionStatus='Running' AND TaskQueue='{}'{}", name_, condition);
  const auto listed = co_await server.get(
      fmt::format("{}/workflows?pageSize={}&query={}", path_, kMostSampled, net::encode_part(query)),
      &wire::parse_temporal_workflows, deadline);
  if (!listed) co_return std::unexpected(listed.error());
  Sample out{{}, condition.empty() && !listed->value.more};
  for (const auto& id : listed->value.ids) {
    const auto told = co_await server.get(path_ + "/workflows/" + net::encode_part(id),
                                          &wire::parse_temporal_tasks, deadline);
    if (!told) {
      out.whole = false;
      if (told.error().kind() == ErrorKind::protocol) continue;  // deleted since
      break;
    }
    for (const auto& task : told->value) {
      if (!task.queue.empty() && task.queue != name_) continue;
      auto& tasks = out.tasks[task.activity ? kActivityTasks : kWorkflowTasks];
      // Activities are retried by design.
      if (!task.activity && task.attempt > tasks.attempts) {
        tasks.attempts = task.attempt;
        tasks.hardest = "workflow " + shown_name(id, 200);
      }
      if (!task.waits_since) {
        ++tasks.started;
      } else if (*task.waits_since <= now_) {
        ++tasks.waiting;
        tasks.oldest = std::max(tasks.oldest, now_ - *task.waits_since);
      }
    }
  }
  co_return out;
}

std::optional<Backlog> TemporalQueue::backlog_of(std::size_t kind) const {
  const auto& told = counts_[kind];
  const auto& tasks = sample_.tasks[kind];
  const auto workers = count_workers(kind), workflow_workers = count_workers(kWorkflowTasks);
  Backlog out{.topic = topic_,
              .group = kind == kWorkflowTasks ? "workflow" : "activity",
              .asked = asked_,
              .use = parked_ ? QueueUse::parking : QueueUse::work,
              .waiting = told.waiting.value_or(0),
              .consumers = workers,
              .oldest = told.oldest,
              .deliveries = tasks.attempts,
              .message = tasks.hardest};
  if (!told.waiting && !sample_.whole && tasks.waiting == 0) return std::nullopt;
  if (out.waiting == 0 && tasks.waiting > 0 && (!told.waiting || workers + workflow_workers == 0)) {
    out.waiting = tasks.waiting;
    out.counted = out.oldest_exact = sample_.whole;
    out.oldest = tasks.oldest + (asked_.received - sampled_.value_or(asked_.received));
  }
  // Tasks of workflows that have ended. An activity may belong to a workflow of another queue.
  if (kind == kWorkflowTasks && sample_.whole && tasks.waiting == 0 && told.oldest >= window_ / 2) {
    out.waiting = 0;
    out.oldest = Nanoseconds{};
  }
  // A worker whose slots are all taken does not poll.
  if (workers == 0 && workflow_workers > 0 && tasks.started > 0) out.consumers = 1;
  return out;
}

void TemporalQueue::add_backlogs(const std::string& member, Facts& into) const {
  for (const auto kind : {kWorkflowTasks, kActivityTasks}) {
    if (auto backlog = backlog_of(kind)) into.backlogs.emplace_back(std::move(*backlog)).member = member;
  }
}

}  // namespace qw::probes
