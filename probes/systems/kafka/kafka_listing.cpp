#include "probes/systems/kafka/kafka_listing.hpp"

#include <algorithm>
#include <utility>

#include "probes/systems/kafka/kafka_ends.hpp"

namespace qw::probes {
namespace {

/// A coordinator waits 30 s for the leader of a share group's partition.
constexpr Nanoseconds kShareGroupsTimeout = std::chrono::seconds(5);

}  // namespace

struct KafkaListing::State {
  State(async::WorkerPool* its_pool, const KafkaAccess& shared, NameFilter groups, NameFilter topics)
      : pool(its_pool),
        access{shared.net, shared.clock, shared.tls, shared.login},
        filter(std::move(groups)),
        cluster(std::move(topics)),
        brokers(access, {}) {}

  SteadyTime step_deadline() const { return access.clock.steady() + BackgroundListing::kRequestTimeout; }
  Task<Result<void>> read_metadata(net::HostPort from);
  Task<bool> list_groups(KafkaBroker& broker, KafkaGroups& groups);
  Task<bool> read_offsets(KafkaGroups& groups, KafkaEnds& ends);
  KafkaBroker* any_broker() {
    const auto healthy = brokers.well(cluster.round());
    return healthy.empty() ? nullptr : healthy.front();
  }

  async::WorkerPool* pool;
  KafkaAccess access;
  NameFilter filter;
  KafkaCluster cluster;
  KafkaBrokers brokers;
  KafkaCooperative cooperative;
  KafkaSharePlaces places;
  KafkaRights rights;
  Facts facts;
  bool has_skipped_broker = false;
};

Task<Result<void>> KafkaListing::State::read_metadata(net::HostPort from) {
  auto connection = access.connect(from);
  auto done = co_await connection.open(step_deadline());
  if (!done) co_return done;
  std::vector<KafkaRequest> requests;
  requests.push_back(connection.prepare(wire::kafka::MetadataRequest()));
  const auto version = requests.front().version;
  std::string body;
  const KafkaTake take = [&body](std::size_t, const KafkaReply& reply) -> Result<void> {
    body = reply.body;
    return {};
  };
  done = co_await connection.exchange(std::move(requests), take, step_deadline());
  if (!done) co_return done;

  auto decoding = async::run_borrowed(pool, [&] {
    const auto read = wire::kafka::MetadataReply::read(body, version);
    if (read) cluster.update(*read);
    if (!read) done = std::unexpected(read.error());
  });
  co_await std::move(decoding);
  brokers.update(cluster);
  co_return done;
}

Task<bool> KafkaListing::State::list_groups(KafkaBroker& broker, KafkaGroups& groups) {
  constexpr std::string_view kStep = "listing groups";
  const bool is_open = co_await brokers.open(broker, kStep, step_deadline());
  if (!is_open) co_return false;
  std::vector<KafkaRequest> requests;
  requests.push_back(broker.connection.prepare(wire::kafka::ListGroupsRequest()));
  const KafkaTake take = [&](std::size_t, const KafkaReply& reply) {
    return groups.read_list(broker, reply);
  };
  const bool listed = co_await brokers.converse(broker, kStep, std::move(requests), take, step_deadline());
  co_return listed;
}

Task<bool> KafkaListing::State::read_offsets(KafkaGroups& groups, KafkaEnds& ends) {
  co_await groups.ask(any_broker(), step_deadline());
  auto counted = cluster.due_counts();
  co_await ends.ask(std::move(counted), any_broker(), step_deadline());
  co_return true;
}

Task<void> KafkaListing::list(std::shared_ptr<State> state, std::vector<net::HostPort> brokers) {
  auto& self = *state;
  self.has_skipped_broker = false;
  self.cluster.begin_round();
  self.cluster.begin_listing();
  self.brokers.begin_round();
  self.rights.begin_round();
  const auto began = self.access.clock.steady();
  const auto metadata = co_await self.read_metadata(brokers.front());
  if (!metadata) {
    self.facts.unanswered.push_back(
        {brokers.front().print(), {began, self.access.clock.steady()}, metadata.error().within("metadata")});
    co_return;
  }

  KafkaGroups groups(self.filter, self.cluster, self.brokers, self.cooperative, self.places, self.rights);
  std::vector<Task<bool>> tasks;
  for (auto* broker : self.brokers.all()) {
    broker->well = std::ranges::count(brokers, broker->connection.address()) > 0;
    if (broker->well) tasks.push_back(self.list_groups(*broker, groups));
    if (!broker->well && broker->announced) self.has_skipped_broker = true;
  }
  co_await async::all(std::move(tasks));
  auto share_groups = groups.split_share_groups();
  KafkaEnds ends(self.cluster, self.brokers, self.rights);
  std::vector<Task<bool>> reads;
  reads.push_back(share_groups.ask(nullptr, self.access.clock.steady() + kShareGroupsTimeout));
  reads.push_back(self.read_offsets(groups, ends));
  co_await async::all(std::move(reads));
  co_await ends.ask_added(self.step_deadline());

  auto converting = async::run_borrowed(self.pool, [&] {
    groups.move_to(self.facts);
    share_groups.move_to(self.facts);
    self.cluster.add_logs(self.facts);
    self.cluster.add_sizes(self.facts);
  });
  co_await std::move(converting);
  self.brokers.add_warnings(self.facts);
  self.brokers.add_missing_coordinators(self.cluster, self.facts);
  self.rights.add_warnings(self.facts);
  self.brokers.add_unanswered(self.facts);
}

KafkaListing::KafkaListing(const ProbeContext& context, const KafkaAccess& access, NameFilter groups,
                           NameFilter topics)
    : state_(std::make_shared<State>(context.pool, access, std::move(groups), std::move(topics))),
      listing_(context) {}

void KafkaListing::start(std::vector<net::HostPort> brokers, Nanoseconds expected) {
  if (!listing_.is_running() && !brokers.empty()) listing_.start(list(state_, std::move(brokers)), expected);
}

Task<void> KafkaListing::report(ListingPace& pace, Facts& into, SteadyTime deadline) {
  const auto times = co_await listing_.collect(deadline);
  auto listed = times ? std::exchange(state_->facts, {}) : Facts();
  // Unless a broker is reported as failing, the signals take a missing group for a deleted one.
  if (!times || (state_->has_skipped_broker && into.unanswered.empty())) {
    listing_.stand_in(kKafkaSubject, into);
    into.traits.listing_deferred = true;
    co_return;
  }
  const bool has_failed = !listed.unanswered.empty() ||
                          std::ranges::count(listed.warnings, GapReason::timeout, &Warning::reason) > 0;
  pace.note_listing(times->sent, times->received - times->sent, has_failed);
  for (auto& failure : listed.unanswered) {
    if (std::ranges::count(into.unanswered, failure.member, &Unanswered::member) == 0)
      into.unanswered.push_back(std::move(failure));
  }
  listing_.keep(listed);
  into.groups = std::move(listed.groups);
  into.topics = std::move(listed.topics);
  into.topic_sizes = std::move(listed.topic_sizes);
  into.warnings.insert(into.warnings.end(), listed.warnings.begin(), listed.warnings.end());
}

}  // namespace qw::probes
