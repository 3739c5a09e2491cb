#pragma once
#include <array>
#include <map>
#include "probes/common/connections/http_member.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/systems/temporal/wire/temporal_reply.hpp"

namespace qw::probes {

/// A token bucket for the list requests to one namespace. By default the server allows 10 a second for all
/// clients combined (frontend.namespaceRPS.visibility), so we use at most 2 a second, and 6 in a burst.
class TemporalListBudget {
 public:
  bool allows(SteadyTime now) const { return full_at_ - now <= 3 * kCost; }
  void spend(SteadyTime now) { full_at_ = std::max(full_at_, now) + kCost; }

 private:
  static constexpr Nanoseconds kCost = std::chrono::milliseconds(500);
  SteadyTime full_at_;
};

/// What sampled workflows show about the activities of one task queue. They may run on any task queue.
struct TemporalActivities {
  bool running = false;  ///< a worker has recently started one or sent a heartbeat
  // Of the activity that has been retried for longest.
  std::uint64_t attempts = 0;
  Nanoseconds retried_for{};
  std::string workflow = {};

  void merge(const TemporalActivities& other);
};
/// By the name of the task queue.
using TemporalActivitiesByQueue = std::map<std::string, TemporalActivities>;

/// One task queue, with a backlog of workflow tasks and a backlog of activity tasks. The server's count falls
/// to 0 if no worker polls, and stays high after workflows were cancelled. So if a count is suspect, running
/// workflows are sampled.
class TemporalQueue {
 public:
  TemporalQueue(const std::string& space, std::string name, const QueueOptions& options);

  const std::string& space() const { return space_; }
  const std::string& topic() const { return topic_; }
  /// A poll calls fetch_counts(), fetch_workflows() if it is due, and add_backlogs(). `now` is the server's
  /// time.
  Task<Result<void>> fetch_counts(HttpMember& server, WallTime now, SteadyTime deadline);
  bool are_workflows_due() const { return !sampled_ || times_.received - *sampled_ >= window_ / 2; }
  /// Sends up to three list requests and charges them to `budget`.
  Task<Result<void>> fetch_workflows(HttpMember& server, TemporalListBudget& budget, SteadyTime deadline);
  /// When fetch_workflows() was last called, whether or not it succeeded.
  SteadyTime last_listed() const { return listed_; }
  /// Adds what the last samples show about any task queue of the namespace.
  void add_activities(TemporalActivitiesByQueue& into) const;
  void add_backlogs(const std::string& member, const TemporalActivitiesByQueue& activities,
                    Facts& into) const;

 private:
  /// The pending tasks of one kind in the sampled workflows.
  struct Tasks {
    std::uint64_t waiting = 0, started = 0, attempts = 0;
    Nanoseconds oldest{};
    std::string hardest;  ///< the workflow with those attempts
  };
  struct Sample {
    std::array<Tasks, 2> tasks;
    TemporalActivitiesByQueue activities;
    bool whole = false;        ///< all listed workflows were described, and there are no more
    bool interrupted = false;  ///< by a timeout or a refusal
    bool queues_known = true;  ///< every activity names its task queue
    std::string undescribed;   ///< a workflow that the HTTP API cannot address
  };
  std::uint64_t count_workers(std::size_t kind) const;
  bool are_counts_suspect() const;
  bool is_activity_count_suspect() const;
  Task<Result<Sample>> take_sample(HttpMember& server, TemporalListBudget& budget, std::string condition,
                                   std::size_t most, SteadyTime deadline) const;
  Task<void> describe(HttpMember& server, std::vector<std::string> ids, Sample& into,
                      SteadyTime deadline) const;
  void add_task(const std::string& id, const wire::TemporalTask& task, Sample& into) const;
  Task<void> find_retries(HttpMember& server, TemporalListBudget& budget, SteadyTime deadline);
  std::optional<Backlog> backlog_of(std::size_t kind, const TemporalActivities& activities) const;

  std::string space_, path_, name_, topic_;
  Nanoseconds window_;
  bool parked_;
  std::array<wire::TemporalQueue, 2> counts_;  ///< of workflow tasks, and of activity tasks
  RequestTimes times_;
  WallTime now_;
  Sample sample_;
  Sample of_namespace_;                ///< taken only while the count of activities is suspect
  TemporalActivitiesByQueue retries_;  ///< of older workflows
  std::string failing_;                ///< a workflow with reported problems that cannot be described
  std::optional<SteadyTime> sampled_, searched_for_retries_;
  SteadyTime listed_;
  OptionalPart retry_searches_{GapPart::workflows, "older workflows with retried activities",
                               "permission to list workflows"};
};

/// The age of the oldest task, given the `reported` age and the age `before`, which was computed `since` ago.
/// A cached age does not grow, which would suggest that the queue is moving.
Nanoseconds true_task_age(Nanoseconds reported, Nanoseconds before, Nanoseconds since);

}  // namespace qw::probes
