#pragma once
#include "probes/common/consumer_options.hpp"
#include "probes/common/http_member.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

namespace qw::probes {

extern const MetricFamily kRabbitmqDropped, kRabbitmqHidden;

/// The queues of a cluster, which any of its nodes tells for all: backlogs, and who leads quorum queues.
class RabbitmqQueues {
 public:
  RabbitmqQueues(NameFilter wanted, const NameFilter& worked) : wanted_(std::move(wanted)), uses_(worked) {}

  /// What the node that is asked knows of the nodes, by their names.
  struct Nodes {
    std::map<std::string, std::string> members;  ///< those that are configured
    std::set<std::string> running;
  };
  /// Whether the list came; a warning where not.
  Task<bool> ask(HttpMember& node, Nodes nodes, Facts& into, SteadyTime deadline);

 private:
  Task<void> ask_layout(HttpMember& node, SteadyTime deadline);
  Task<void> ask_replicas(HttpMember& node, const Nodes& nodes, Facts& into, SteadyTime deadline);
  void add_backlogs(const std::string& member, Facts& into);
  void add_claims(const wire::RabbitmqQueue& queue, const Nodes& nodes, Facts& into) const;
  bool wants(const wire::RabbitmqQueue& queue) const;

  NameFilter wanted_;
  RabbitmqUses uses_;
  std::vector<wire::RabbitmqQueue> queues_;  ///< during ask()
  Asked asked_;
  SteadyTime next_layout_, next_replicas_;
  std::optional<std::vector<std::string>> hidden_;  ///< virtual hosts; nothing: the layout is not known yet
  std::size_t vhosts_ = 0;
};

}  // namespace qw::probes
