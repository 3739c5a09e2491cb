#include "probes/systems/temporal/temporal_queue.hpp"

#include <fmt/format.h>
#include <set>
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/url.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kWorkflowTasks = 0, kActivityTasks = 1;
/// The newest running workflows. Each costs a request.
constexpr std::size_t kMaxSampled = 50;
/// Old workflows are checked for retries even if nothing is suspect, so fewer are.
constexpr std::size_t kMaxCheckedForRetries = 20;
/// As many windows as the queue signal allows for retries.
constexpr int kOldWorkflowWindows = 5;
/// The server caches its statistics for 5 s, including the age of the oldest task.
constexpr Nanoseconds kTemporalCache = std::chrono::seconds(6);

}  // namespace

void TemporalActivities::merge(const TemporalActivities& other) {
  const bool any_running = running || other.running;
  if (other.retried_for > retried_for) *this = other;
  running = any_running;
}

Nanoseconds true_task_age(Nanoseconds reported, Nanoseconds before, Nanoseconds since) {
  // A low age is not adjusted, so that a busy queue is not reported as older than it is.
  const bool same_task = reported >= kTemporalCache && before + since < reported + kTemporalCache;
  return same_task ? std::max(reported, before + since) : reported;
}

TemporalQueue::TemporalQueue(const std::string& space, std::string name, const QueueOptions& options)
    : space_(space),
      path_("/api/v1/namespaces/" + net::encode_part(space)),
      name_(std::move(name)),
      topic_(space == "default" ? name_ : space + "/" + name_),
      window_(options.detail.window),
      parked_(!options.worked.wants(topic_)) {}

Task<Result<void>> TemporalQueue::fetch_counts(HttpMember& server, WallTime now, SteadyTime deadline) {
  now_ = now;
  const auto last = times_.received;
  for (std::size_t kind = 0; kind < counts_.size(); ++kind) {
    auto response = co_await server.get(fmt::format("{}/task-queues/{}?reportStats=true&taskQueueType={}",
                                                    path_, net::encode_part(name_), kind + 1),
                                        &wire::parse_temporal_queue, deadline);
    if (!response) co_return std::unexpected(response.error());
    response->value.oldest =
        true_task_age(response->value.oldest, counts_[kind].oldest, response->times.received - last);
    counts_[kind] = std::move(response->value);
    times_ = response->times;
  }
  co_return Result<void>();
}

/// A long poll lasts up to a minute, and a worker stays listed for minutes after it has stopped. If a task
/// has waited for a whole window, no older poll can still be open.
std::uint64_t TemporalQueue::count_workers(std::size_t kind) const {
  const auto patience =
      counts_[kind].oldest >= window_ ? window_ : std::max<Nanoseconds>(window_, std::chrono::minutes(2));
  return static_cast<std::uint64_t>(
      std::ranges::count_if(counts_[kind].polls, [&](WallTime at) { return now_ - at < patience; }));
}

bool TemporalQueue::are_counts_suspect() const {
  return count_workers(kWorkflowTasks) == 0 || std::ranges::any_of(counts_, [this](const auto& stats) {
           return !stats.waiting || stats.oldest >= window_ / 2;
         });
}

/// A worker whose slots are all taken does not poll, and tasks of terminated workflows stay in the count.
bool TemporalQueue::is_activity_count_suspect() const {
  const auto& stats = counts_[kActivityTasks];
  return stats.waiting > 0U && (count_workers(kActivityTasks) == 0 || stats.oldest >= window_ / 2);
}

Task<Result<void>> TemporalQueue::fetch_workflows(HttpMember& server, TemporalListBudget& budget,
                                                  SteadyTime deadline) {
  listed_ = times_.received;
  const auto own = fmt::format(" AND TaskQueue='{}'", name_);
  // Servers before 1.30 do not know this attribute.
  auto sample = co_await take_sample(server, budget, own + " AND TemporalReportedProblems IS NOT NULL",
                                     kMaxSampled, deadline);
  auto most_retried = sample.value_or(Sample()).tasks[kWorkflowTasks];
  bool interrupted = sample && sample->interrupted;
  if (sample) {
    if (!interrupted) failing_ = sample->undescribed;
    sample->whole = false;
  }

  if (!sample || are_counts_suspect())
    sample = co_await take_sample(server, budget, own, kMaxSampled, deadline);

  // A slow server must not resolve the alert of a workflow that was not reached this time.
  interrupted = interrupted || !sample || sample->interrupted;
  if (interrupted && sample_.tasks[kWorkflowTasks].attempts > most_retried.attempts)
    most_retried = sample_.tasks[kWorkflowTasks];
  sample_ = sample.value_or(Sample());
  if (auto& tasks = sample_.tasks[kWorkflowTasks]; most_retried.attempts > tasks.attempts) {
    tasks.attempts = most_retried.attempts;
    tasks.hardest = most_retried.hardest;
  }
  if (!sample) co_return std::unexpected(sample.error());

  if (is_activity_count_suspect()) {
    auto all = co_await take_sample(server, budget, "", kMaxSampled, deadline);
    if (!all) co_return std::unexpected(all.error());
    of_namespace_ = std::move(*all);
  } else {
    of_namespace_ = {};
  }

  co_await find_retries(server, budget, deadline);
  sampled_ = times_.received;
  co_return Result<void>();
}

/// An activity that fails at every attempt never waits in the queue, so no count shows it. Workflows that
/// were found are followed, because newer ones would push them out of the list.
Task<void> TemporalQueue::find_retries(HttpMember& server, TemporalListBudget& budget, SteadyTime deadline) {
  std::set<std::string> followed;
  for (const auto& [queue, activities] : retries_) {
    if (activities.retried_for >= window_) followed.insert(activities.workflow);
  }
  Sample found;
  const bool due = !searched_for_retries_ || listed_ - *searched_for_retries_ >= 2 * window_;
  if (due && !sample_.whole && !is_activity_count_suspect()) {
    searched_for_retries_ = listed_;
    const auto old = fmt::format(" AND TaskQueue='{}' AND StartTime<'{}'", name_,
                                 format_time(now_ - (kOldWorkflowWindows * window_)));
    auto listed = co_await take_sample(server, budget, old, kMaxCheckedForRetries, deadline);
    retry_searches_.observe(server.name(), listed);
    if (listed) found = std::move(*listed);
  } else if (due) {
    // Another sample has made the search unnecessary.
    retry_searches_.succeeded(server.name());
  }
  co_await describe(server, std::vector(followed.begin(), followed.end()), found, deadline);
  if (!found.interrupted) retries_.clear();
  for (const auto& [queue, activities] : found.activities) retries_[queue] = activities;
}

Task<Result<TemporalQueue::Sample>> TemporalQueue::take_sample(HttpMember& server, TemporalListBudget& budget,
                                                               std::string condition, std::size_t most,
                                                               SteadyTime deadline) const {
  budget.spend(listed_);
  const auto query = "ExecutionStatus='Running'" + condition;
  const auto listed = co_await server.get(
      fmt::format("{}/workflows?pageSize={}&query={}", path_, most, net::encode_part(query)),
      &wire::parse_temporal_workflows, deadline);
  if (!listed) co_return std::unexpected(listed.error());
  Sample out;
  out.whole = !listed->value.more;
  co_await describe(server, listed->value.ids, out, deadline);
  co_return out;
}

Task<void> TemporalQueue::describe(HttpMember& server, std::vector<std::string> ids, Sample& into,
                                   SteadyTime deadline) const {
  for (const auto& id : ids) {
    const auto response = co_await server.get(path_ + "/workflows/" + net::encode_part(id),
                                              &wire::parse_temporal_tasks, deadline);
    if (response) {
      for (const auto& task : response->value) add_task(id, task, into);
      continue;
    }
    into.whole = false;
    into.interrupted = response.error().kind() != ErrorKind::protocol;
    if (into.interrupted) break;
    // Any other workflow that is not found was deleted after it was listed.
    if (id.contains('/')) into.undescribed = "workflow " + shown_name(id, 200);
  }
}

void TemporalQueue::add_task(const std::string& id, const wire::TemporalTask& task, Sample& into) const {
  if (task.activity) {
    // The SDKs send a heartbeat at least once a minute.
    const auto patience = std::max<Nanoseconds>(window_, std::chrono::minutes(2));
    into.activities[task.queue.empty() ? name_ : task.queue].merge(
        {.running = task.active_at && now_ - *task.active_at < patience,
         .attempts = task.attempt,
         .retried_for = task.backed_off,
         .workflow = id});
    into.queues_known = into.queues_known && !task.queue.empty();
  }
  if (!task.queue.empty() && task.queue != name_) return;
  auto& tasks = into.tasks[task.activity ? kActivityTasks : kWorkflowTasks];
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

void TemporalQueue::add_activities(TemporalActivitiesByQueue& into) const {
  for (const auto* const found : {&sample_.activities, &retries_}) {
    for (const auto& [queue, activities] : *found) into[queue].merge(activities);
  }
  // Without the name of its task queue, an activity of an arbitrary workflow cannot be attributed.
  if (!of_namespace_.queues_known) return;
  for (const auto& [queue, activities] : of_namespace_.activities) into[queue].merge(activities);
}

std::optional<Backlog> TemporalQueue::backlog_of(std::size_t kind,
                                                 const TemporalActivities& activities) const {
  const auto& stats = counts_[kind];
  const auto& tasks = sample_.tasks[kind];
  const auto workers = count_workers(kind), workflow_workers = count_workers(kWorkflowTasks);
  Backlog out{.topic = topic_,
              .group = kind == kWorkflowTasks ? "workflow" : "activity",
              .asked = times_,
              .use = parked_ ? QueueUse::parking : QueueUse::work,
              .waiting = stats.waiting.value_or(0),
              .consumers = workers,
              .oldest = stats.oldest,
              .deliveries = tasks.attempts,
              .message = tasks.hardest};

  if (!stats.waiting && !sample_.whole && tasks.waiting == 0) return std::nullopt;
  if (out.waiting == 0 && tasks.waiting > 0 && (!stats.waiting || workers + workflow_workers == 0)) {
    out.waiting = tasks.waiting;
    out.counted = out.oldest_exact = sample_.whole;
    out.oldest = tasks.oldest + (times_.received - sampled_.value_or(times_.received));
  }

  // Tasks of workflows that have ended. An activity may belong to a workflow of another queue.
  const auto& owners = kind == kWorkflowTasks ? sample_ : of_namespace_;
  if (owners.whole && owners.tasks[kind].waiting == 0 && stats.oldest >= window_ / 2) {
    out.waiting = 0;
    out.oldest = Nanoseconds{};
  }

  // A worker whose slots are all taken does not poll.
  if (workers == 0 && workflow_workers > 0 && tasks.started > 0) out.consumers = 1;
  if (kind == kWorkflowTasks) {
    out.keeps_failing = !failing_.empty();
    if (out.keeps_failing && out.deliveries < 2) {
      out.deliveries = 0;
      out.message = failing_;
    }
    return out;
  }

  if (workers == 0 && activities.running) out.consumers = 1;
  if (activities.retried_for > Nanoseconds{}) {
    out.deliveries = activities.attempts;
    out.message = "an activity of workflow " + shown_name(activities.workflow, 200);
    out.retried_for = activities.retried_for;
  }
  return out;
}

void TemporalQueue::add_backlogs(const std::string& member, const TemporalActivitiesByQueue& activities,
                                 Facts& into) const {
  const auto own = activities.find(name_);
  for (const auto kind : {kWorkflowTasks, kActivityTasks}) {
    if (auto backlog = backlog_of(kind, own == activities.end() ? TemporalActivities() : own->second))
      into.backlogs.emplace_back(std::move(*backlog)).member = member;
  }
  retry_searches_.add_gap(member, into.warnings);
  if (!sample_.undescribed.empty())
    into.warnings.push_back(
        hint(fmt::format("the pending tasks of {} in task queue {} are not checked, because the HTTP API "
                         "cannot describe a workflow whose ID contains '/'",
                         sample_.undescribed, topic_)));
}

}  // namespace qw::probes
