#pragma once
#include <memory>
#include <unordered_map>
#include "probes/common/consumer_options.hpp"
#include "probes/common/http_member.hpp"
#include "probes/common/queue_memory.hpp"
#include "probes/systems/rabbitmq/rabbitmq_rejects.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

namespace qw::probes {

extern const MetricFamily kRabbitmqDropped, kRabbitmqHidden;

/// The queues of a cluster, which any of its nodes tells for all: backlogs, and who leads quorum queues.
class RabbitmqQueues {
 public:
  RabbitmqQueues(const ProbeContext& context, NameFilter wanted, const QueueOptions& options)
      : clock_(&context.clock),
        wanted_(std::move(wanted)),
        uses_(options),
        memory_(std::make_unique<QueueMemory>(context)) {}

  /// What the node that is asked knows of the nodes, by their names.
  struct Nodes {
    std::map<std::string, std::string> members;  ///< those that are configured
    std::set<std::string> running;
  };
  /// Whether the whole list arrived. If not, the pages that did arrive are used, and a warning says so.
  Task<bool> ask(HttpMember& node, Nodes nodes, Facts& into, SteadyTime deadline);

 private:
  Task<Result<void>> list(HttpMember& node, Facts& into, SteadyTime deadline);
  Task<void> add_totals(HttpMember& node, Facts& into, SteadyTime deadline);
  void add_layout_warnings(Facts& into) const;
  Task<void> ask_layout(HttpMember& node, SteadyTime deadline);
  Task<void> ask_replicas(HttpMember& node, const Nodes& nodes, Facts& into, SteadyTime deadline);
  void add_backlogs(const std::string& member, bool complete, Facts& into);
  void add_failures(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved, Backlog& backlog);
  std::vector<RabbitmqUses::Use> find_uses(bool complete);
  void add_claims(const wire::RabbitmqQueue& queue, const Nodes& nodes, Facts& into) const;
  bool wants(const wire::RabbitmqQueue& queue) const;

  const Clock* clock_;
  NameFilter wanted_;
  RabbitmqUses uses_;
  std::unique_ptr<QueueMemory> memory_;
  std::unordered_map<std::uint64_t, RabbitmqRejects>
      rejects_;                              ///< by a hash of the topic; only queues in use
  std::vector<wire::RabbitmqQueue> queues_;  ///< during ask()
  Asked asked_;
  std::uint64_t pages_ = 1;
  std::optional<std::uint64_t> resume_at_;             ///< the page at which the last listing timed out
  bool dead_letters_ = false;                          ///< a queue with a dead-letter exchange has been seen
  std::map<std::string, SteadyTime> uncounted_since_;  ///< running queues without statistics, by topic
  SteadyTime next_layout_, next_replicas_;
  std::optional<std::vector<std::string>> hidden_;  ///< virtual hosts; nothing: the layout is not known yet
  std::size_t vhosts_ = 0;
};

}  // namespace qw::probes
