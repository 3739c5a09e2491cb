#pragma once
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/listings/background_listing.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/common/listings/queue_memory.hpp"
#include "probes/systems/rabbitmq/rabbitmq_backlogs.hpp"
#include "probes/systems/rabbitmq/rabbitmq_leaders.hpp"
#include "probes/systems/rabbitmq/rabbitmq_listing.hpp"
#include "probes/systems/rabbitmq/rabbitmq_lost_messages.hpp"

namespace qw::probes {

extern const MetricFamily kRabbitmqHidden;
extern const MetricFamily kRabbitmqVhost;

/// The queues of a cluster, which any of its nodes lists for all. Decides what to list and when.
///
/// A few queues are listed in every probe round. More are listed in the background, as often as their cost
/// allows, and the broker filters them by `include`. A rare survey of all queues then finds the others that
/// show what the monitored ones are for, such as the source of their dead letters.
class RabbitmqQueues {
 public:
  RabbitmqQueues(const ProbeContext& context, NameFilter filter, const QueueOptions& options);

  /// Before query().
  void set_start(const RabbitmqStart& start) { start_ = start; }
  /// If a listing fails, the pages that did arrive are used, with a warning.
  Task<void> query(HttpMember& node, RabbitmqNodes nodes, Facts& into, SteadyTime deadline);
  /// After query(). `queues` is their number in the whole cluster.
  void add_requirements(std::span<const wire::RabbitmqNode> nodes, std::uint64_t queues, Facts& into) const;
  /// Call it in every round, also if no node responds.
  Task<void> report_lost_messages(Facts& into);
  /// In place of query(), for a round in which no node responds.
  void skip_round();
  /// After a canceled round, whose list may never have reached the signals.
  void forget() { background_.forget(); }
  /// A running total of the messages that were sent to the listed queues that drop none by themselves.
  std::uint64_t routed() const { return routed_; }
  /// The last member whose listing failed.
  const std::string& failed_member() const { return failed_; }

 private:
  /// A listing that has started.
  struct Attempt {
    std::shared_ptr<RabbitmqListing> listing;
    std::string member;
    std::set<std::string> running;  ///< nodes, at the start
    bool layout = false;
    bool filtered = false, survey = false;
    SteadyTime started;
    RabbitmqStart start = {};  ///< of the nodes
  };

  RabbitmqPlan begin_attempt(const std::string& member, const RabbitmqNodes& nodes, bool large);
  void start_in_background(HttpMember& node, const RabbitmqNodes& nodes);
  void note_cost(const RequestTimes& took);
  Task<bool> stand_in(Facts& into);
  /// `listing` is emptied.
  Task<void> report(RabbitmqListing& listing, bool complete, Facts& into);
  void read(RabbitmqListing& listing, bool complete, Facts& into);
  void note_publishing(const RabbitmqBacklogs::Listed& listed);
  void add_full_queues(const RabbitmqNodes& nodes, Facts& into) const;
  void plan_names(const RabbitmqBacklogs::Listed& listed, bool all_found);
  bool add_missing(const RabbitmqQueueList& queues, Facts& into);
  void add_warnings(const RabbitmqListing& listing, bool complete, Facts& into) const;
  async::WorkerPool* worker_for(std::size_t queues) const;

  const Clock& clock_;
  async::WorkerPool* pool_;
  NameFilter filter_;
  std::vector<std::string> prefixes_;  ///< of the selected topics; empty: the broker cannot filter them
  RabbitmqUses uses_;
  RabbitmqBacklogs backlogs_;
  RabbitmqLeaders leaders_;
  QueueMemory memory_;
  RabbitmqLostMessages lost_messages_;
  RabbitmqStart start_;

  BackgroundListing background_;
  ListingPace pace_;
  ListingPace survey_pace_{500, std::chrono::seconds(30)};
  /// More often than an alert takes, so that a new dead-letter queue is known in time.
  ListingPace layout_pace_{200, std::chrono::seconds(30)};
  Attempt attempt_;
  std::string failed_;
  bool first_round_ = true;

  // From earlier listings.
  std::uint64_t listed_ = 0;  ///< queues in the last one without a filter
  std::size_t down_ = 0;
  std::uint64_t routed_ = 0;
  std::map<std::string, std::vector<std::string>> full_;  ///< topics that reject messages, by node
  std::shared_ptr<const RabbitmqVhosts> vhosts_;
  wire::RabbitmqExchanges exchanges_;
  bool bindings_failed_ = false;
  std::vector<std::pair<std::string, std::string>> names_;  ///< as in RabbitmqPlan
  std::vector<wire::RabbitmqQueue> neighbours_;             ///< from the last survey
  std::vector<std::string> missing_;
  std::vector<Requirement> requirements_;  ///< from the last complete listing without a filter
  std::optional<SteadyTime> required_at_;  ///< when that listing began
};

}  // namespace qw::probes
