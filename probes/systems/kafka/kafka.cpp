// Measures how far each group is behind in each topic, its state, members, subscriptions and assignment;
// which brokers answer, which partitions lack a leader or a replica or refuse safe writes; who leads the
// KRaft quorum, in which epoch, how far its voters are behind. Asks one broker for the metadata, and each
// broker, at the address that it advertises, for the groups that it coordinates and the offsets of the
// partitions that it leads; each controller at its own address, whom it follows. Cannot see commits that are
// kept outside of Kafka, and what happens between two looks.
#include <fmt/format.h>

#include <algorithm>
#include <list>
#include <memory>
#include <set>

#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/listings/listing_pace.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/members/remembered_members.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/common/service/connection_check.hpp"
#include "probes/probe.hpp"
#include "probes/systems/kafka/kafka_controllers.hpp"
#include "probes/systems/kafka/kafka_ends.hpp"
#include "probes/systems/kafka/kafka_events.hpp"
#include "probes/systems/kafka/kafka_groups.hpp"
#include "probes/systems/kafka/kafka_listing.hpp"
#include "probes/systems/kafka/kafka_named_controller.hpp"
#include "probes/systems/kafka/kafka_options.hpp"
#include "probes/systems/kafka/kafka_quorum_check.hpp"
#include "probes/systems/kafka/kafka_reads.hpp"
#include "probes/systems/kafka/kafka_reassignments.hpp"
#include "probes/systems/kafka/kafka_variables.hpp"
#include "probes/systems/kafka/kafka_voters.hpp"
#include "probes/systems/kafka/kafka_write_check.hpp"
#include "probes/systems/kafka/wire/kafka_log_dirs.hpp"

namespace qw::probes {
namespace {

namespace kafka = wire::kafka;

// The parts of the time of a look by whose end its steps must be done. A broker that falls silent costs what
// is left of one step.
constexpr int kGreetPercent = 50;
constexpr int kMetadataPercent = 65;
constexpr int kLatePercent = 75;
constexpr int kGroupsPercent = 88;
/// Of the time of the groups, for the requests that run beside them and wait for other machines:
/// reassignments wait for the controller, and share groups for the leaders of their partitions.
constexpr int kForwardedPercent = 50;
/// A controller that is silent leaves half of the time to second looks.
constexpr int kControllersPercent = 50;
constexpr std::string_view kGroupsAndOffsets = "groups and offsets";
/// With fewer groups, a slow reply is not slow because of their number.
constexpr std::size_t kManyKafkaGroups = 2000;
/// About 5,000 partitions, which are decoded within a millisecond.
constexpr std::size_t kLargeMetadataBytes = 256U << 10U;
constexpr Nanoseconds kKafkaDisksInterval = std::chrono::minutes(2);
/// Kafka hides topics without notice, but refuses this absent one unless the user may describe every topic.
constexpr std::string_view kAbsentTopic = "0-quorumwatch-no-such-topic";

Task<Result<void>> check_kafka_connection(std::shared_ptr<KafkaConnection> connection, SteadyTime deadline) {
  const auto opened = co_await connection->open(deadline);
  connection->close();
  co_return opened;
}

std::vector<std::string> print_addresses(const std::vector<net::HostPort>& addresses) {
  std::vector<std::string> out;
  for (const auto& address : addresses) out.push_back(address.print());
  return out;
}

class Kafka final : public Probe {
 public:
  Kafka(const ProbeContext& context, const KafkaOptions& options, std::shared_ptr<net::TlsContext> tls,
        std::shared_ptr<const KafkaLogin> login)
      : clock_(context.clock),
        pool_(context.pool),
        access_{context.net, context.clock, std::move(tls), std::move(login)},
        traits_(kafka_traits(options)),
        checks_writes_(options.write_check),
        finds_bootstrap_(options.finds_bootstrap),
        bootstrap_(options.bootstrap_at),
        zookeeper_(options.zookeeper),
        voters_(options),
        groups_filter_(options.groups),
        kept_(context.memory.keep<Kept>("", context, options)),
        brokers_(access_, options.bootstrap_at),
        listing_(context, access_, options.groups, options.topics),
        broker_names_(context, "brokers"),
        remembered_(context, print_addresses(bootstrap_)),
        quorum_check_(context, access_),
        controllers_(access_, options.controllers_at, options.quorum_fetch_timeout, context.memory),
        connection_check_(context, ConnectionCheck::pace(access_.tls || !access_.login->mechanism.empty()),
                          [this](const Facts&, const std::string& name) { return leads_partitions(name); }) {
    // The canary learns the brokers from the cluster, so it needs a first address and the current secrets.
    if (options.canary.enabled && !bootstrap_.empty())
      canary_ =
          context.memory.keep<Canary>(std::to_string(context.secrets_fingerprint), kafka_canary(options));
  }

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    Facts facts;
    facts.traits = traits_;
    if (!question.offsets.empty()) {
      co_await ask_offsets(question, facts, deadline);
      co_return facts;
    }
    if (!question.reads.empty()) {
      KafkaReads reads(cluster_, brokers_, rights_);
      co_await reads.query(question.reads, facts, deadline);
      co_return facts;
    }
    if (question.only.empty()) co_await recall_brokers();
    if (question.only.empty()) cluster_.plan_risks(question.risks, question.fresh_since);
    fewest_brokers_ = SIZE_MAX;
    checks_visibility_ = question.risks && (!sees_all_topics_ || question.fresh_since);
    const SteadyTime controllers_until =
        question.only.empty() ? part(deadline, kControllersPercent) : deadline;
    std::vector<Task<Facts>> tasks;
    if (controllers_.include(question)) tasks.push_back(controllers_.ask(question, controllers_until));
    if (question.only.empty()) tasks.push_back(ask_brokers(deadline));
    auto found = co_await async::all(std::move(tasks));
    for (auto& some : found) facts.append(std::move(some));
    if (question.only.empty()) {
      if (cluster_.is_fresh()) {
        co_await broker_names_.load();
        brokers_.recall_names(broker_names_.values());
        broker_names_.save(facts);
        recalled_.clear();
        remembered_.remember(advertised_addresses(), facts);
        co_await read_events(facts, deadline);
      }
      if (controllers_.empty() && zookeeper_.empty()) co_await quorum_check_.run(brokers_, facts);
      if (question.risks) {
        co_await add_risks(facts);
        co_await add_metadata_quorum(question, facts, deadline);
      }
      facts.traits.listing_deferred = defers_groups_ && !lists_in_background_;
      if (lists_in_background_) co_await list_in_background(facts, deadline);
      pace_.report(kKafkaSubject, facts);
      add_own_readings(facts);
      brokers_.add_warnings(facts);
      for (const auto* broker : brokers_.all()) {
        if (broker->well) disk_requests_.add_gap(broker->name(), facts.warnings);
      }
      if (!lists_in_background_ && has_responsive_broker())
        brokers_.add_missing_coordinators(cluster_, facts);
      rights_.add_warnings(facts);
      reassignments_.add_warnings(facts);
      named_controller_.add_warnings(facts);
    }
    add_responded(question, facts);
    if (question.only.empty()) co_await check_connections(facts, deadline);
    co_return facts;
  }

 private:
  /// Outlasts a change of the bootstrap addresses or the controllers.
  struct Kept {
    Kept(const ProbeContext& context, const KafkaOptions& options)
        : cluster(options.topics, options.canary.topic) {
      for (const auto& topic : options.events) events.emplace_back(context, topic);
    }
    KafkaCluster cluster;
    KafkaRights rights;
    KafkaCooperative cooperative;
    KafkaSharePlaces share_places;
    std::list<KafkaEvents> events;
  };
  struct Canary : KafkaCanary {
    explicit Canary(KafkaCanaryOptions options) : KafkaCanary(std::move(options)) {}
    KafkaCanaryNews news;
    KafkaWriteCheck write_check;
    bool started = false;
  };

  Task<void> recall_brokers() {
    const auto names = co_await remembered_.recall();
    for (const auto& name : names) {
      const auto address = net::HostPort::parse(name);
      if (address && std::ranges::count(bootstrap_, *address) == 0) recalled_.push_back(*address);
    }
  }

  /// A broker has no round trip if it is throttling us or has just come back. A bootstrap address does not
  /// count.
  void add_responded(const Question& question, Facts& facts) {
    std::set<std::string> members;
    for (const auto& trip : facts.round_trips) members.insert(trip.member);
    for (const auto& claim : facts.claims) members.insert(claim.member);
    for (const auto* broker : brokers_.all()) {
      if (question.only.empty() && broker->well && broker->reached) members.insert(broker->name());
    }
    if (members.empty() && !facts.groups.empty()) members.insert(facts.groups.front().coordinator);
    for (const auto& member : members) facts.responded.push_back({member});
  }

  Task<void> add_risks(Facts& facts) {
    auto& out = facts.requirements;
    if (!cluster_.is_fresh() || !sees_all_topics_) {
      out.push_back(unpredictable("the metadata cannot be read"));
      co_return;
    }
    co_await async::run_borrowed(has_large_metadata_ ? pool_ : nullptr, [&] { cluster_.add_risks(facts); });
    // An isolated broker goes on listing itself, and the ISRs from before its isolation.
    if (fewest_brokers_ < cluster_.brokers().size())
      out.push_back(unpredictable("the brokers disagree on which brokers are live"));
    if (!*sees_all_topics_)
      out.push_back(unverified(risk::kListing, "topics may be hidden from the user",
                               "allow Describe on the topic '*'"));
  }

  Task<void> add_metadata_quorum(const Question& question, Facts& facts, SteadyTime deadline) {
    auto& out = facts.requirements;
    if (!zookeeper_.empty()) {
      out.push_back({.risk = risk::kStore,
                     .consequence = "Kafka could not elect leaders without ZooKeeper",
                     .store_system = "zookeeper",
                     .store_target = zookeeper_});
    }
    if (!zookeeper_.empty() || !controllers_.empty()) co_return;
    auto* const broker = adviser();
    if (!question.fresh_since || broker == nullptr) {
      out.push_back(unverified(risk::kQuorum, "the metadata quorum has not been read", ""));
      // Makes ok-to-stop wait for a round that reads it.
      if (!question.fresh_since) out.back().as_of = SteadyTime();
      co_return;
    }
    const auto voters =
        co_await voters_.query(brokers_.aside(*broker), cluster_.brokers(), part(deadline, 50));
    out.insert(out.end(), voters.begin(), voters.end());
  }

  bool has_responsive_broker() { return std::ranges::any_of(brokers_.all(), &KafkaBroker::well); }

  const KafkaBroker* broker_named(const std::string& name) {
    const auto all = brokers_.all();
    const auto found = std::ranges::find(all, name, &KafkaBroker::name);
    return found == all.end() ? nullptr : *found;
  }

  bool leads_partitions(const std::string& name) {
    const auto* broker = broker_named(name);
    return broker != nullptr && cluster_.leaders().contains(broker->address.id);
  }

  Task<void> check_connections(Facts& into, SteadyTime deadline) {
    const ConnectionCheck::Prepare prepare = [this](const std::string& name) -> ConnectionCheck::Attempt {
      const auto* broker = broker_named(name);
      if (broker == nullptr) return {};
      auto connection = access_.connect(broker->connection.address(), "connection check");
      return std::bind_front(&check_kafka_connection,
                             std::make_shared<KafkaConnection>(std::move(connection)));
    };
    co_await connection_check_.run(prepare, into, deadline);
  }

  SteadyTime part(SteadyTime deadline, int percent) const {
    const SteadyTime now = clock_.steady();
    return now + (deadline - now) / 100 * percent;
  }

  /// Each topic has its share of the time that is left.
  Task<void> read_events(Facts& facts, SteadyTime deadline) {
    auto left = std::ssize(kept_->events);
    for (auto& topic : kept_->events) {
      const auto now = clock_.steady();
      co_await topic.read(cluster_, brokers_, facts, now + (deadline - now) / left--);
    }
  }

  Task<void> ask_offsets(const Question& question, Facts& facts, SteadyTime deadline) {
    KafkaEnds ends(cluster_, brokers_, rights_);
    co_await ends.ask_at(question.offsets, facts, deadline);
  }

  /// In a large cluster, brokers that have just responded may only have had too little time. Returns whether
  /// any of them timed out.
  bool excuse_timeouts(const std::vector<KafkaBroker*>& responsive) const {
    if (!is_large_) return false;
    bool any = false;
    for (auto* broker : responsive) {
      const auto is_excused = [](const auto& entry) {
        return entry.first != KafkaLane::share_groups && entry.first != KafkaLane::disks &&
               entry.second.error.kind() == ErrorKind::timeout;
      };
      if (std::erase_if(broker->failures, is_excused) > 0) any = true;
      if (!broker->trouble || broker->trouble->error.kind() != ErrorKind::timeout) continue;
      broker->trouble.reset();
      any = broker->well = true;
    }
    return any;
  }

  Task<void> list_in_background(Facts& facts, SteadyTime deadline) {
    std::vector<net::HostPort> responsive;
    for (const auto* broker : brokers_.well(cluster_.round()))
      responsive.push_back(broker->connection.address());
    if (pace_.is_due(clock_.steady())) listing_.start(std::move(responsive), pace_.cost());
    // The rest of the round is for the connection check and the signals.
    return listing_.report(pace_, facts, part(deadline, 50));
  }

  /// Brokers that did not answer last time are tried beside all that, so that nobody waits for them.
  Task<Facts> ask_brokers(SteadyTime deadline) {
    cluster_.begin_round();
    brokers_.begin_round();
    named_controller_.begin_round();
    const auto all = brokers_.all();
    const bool all_ill = std::ranges::none_of(all, &KafkaBroker::well);
    std::uint64_t ill = 0;
    for (const auto* broker : all) ill += broker->well ? 0 : stable_hash(broker->name());
    pace_.note_round(clock_.steady(), ill);
    defers_groups_ = lists_in_background_ || !pace_.is_due(clock_.steady());
    if (!defers_groups_ || lists_in_background_) {
      cluster_.begin_listing();
      rights_.begin_round();
    }
    for (auto* broker : all) broker->well = broker->well || all_ill;
    Facts facts;
    std::vector<Task<bool>> tasks;
    tasks.push_back(ask_well(facts, deadline));
    const SteadyTime ill_until = part(deadline, kGreetPercent);
    for (auto* broker : all) {
      if (!broker->well) tasks.push_back(brokers_.open(*broker, kGroupsAndOffsets, ill_until));
    }
    co_await async::all(std::move(tasks));
    brokers_.add_unanswered(facts);
    if (canary_) {
      // In every round, because a kept canary still reads the tokens of the previous probe.
      if (access_.login->uses_token()) canary_->use_tokens(access_.login->token_reader());
      // librdkafka cannot resolve the names of discovered Pods, but it can resolve what brokers advertise.
      if (finds_bootstrap_ || was_recalled_) canary_->use_brokers(advertised_addresses());
      // Not in the first look: `check` makes the target and `once` asks a single time, and neither is to
      // write.
      if (cluster_.round() > 1 && !std::exchange(canary_->started, true)) canary_->start();
      tell_of_canary();
    }
    co_return facts;
  }

  std::vector<std::string> advertised_addresses() {
    std::vector<std::string> out;
    for (const auto* broker : brokers_.all()) out.push_back(broker->name());
    return out;
  }

  /// The probe's own readings are left out if no broker or controller responded. The canary keeps counting.
  void add_own_readings(Facts& facts) {
    // Who tells something has a round trip, but for a broker that has just come back. A bootstrap address
    // alone is no answer: it tells of brokers, and nothing of groups or offsets.
    if (facts.round_trips.empty() && !has_responsive_broker()) {
      facts.readings.clear();
      facts.topics.clear();
      facts.topic_sizes.clear();
      facts.traits.listing_deferred = false;
      pace_.make_due();
      listing_.forget();
      return;
    }
    brokers_.add_readings(cluster_, facts);
    brokers_.add_hung_leaders(cluster_, facts);
    if (cluster_.is_fresh() && !cluster_.id().empty())
      facts.histories.push_back({.member = {}, .identity = cluster_.id()});
    facts.service.push_back(not_verified(Operation::read, "a fetch needs the Read permission on a topic"));
    if (canary_ && checks_writes_) {
      canary_->write_check.report(canary_->said(), cluster_, clock_.steady(), facts);
    } else {
      facts.service.push_back(not_verified(Operation::write, "write_check is not enabled"));
    }
    if (!canary_) return;
    add_canary_topic_hint(cluster_, facts);
    for (auto& reading : canary_->readings()) facts.readings.push_back(std::move(reading));
  }

  /// A reading has no words, and without them nobody knows what to mend.
  void tell_of_canary() {
    const auto news = canary_->news.take(canary_->said(), clock_.steady());
    if (!news) return;
    const std::string bootstrap = bootstrap_.empty() ? "" : bootstrap_.front().print();
    if (news->empty()) {
      log::info("kafka canary is producing and consuming again", {{"bootstrap", bootstrap}});
    } else {
      log::warning("kafka canary cannot produce and consume", {{"bootstrap", bootstrap}, {"reason", *news}});
    }
  }

  /// Metadata, groups, commits, then ends: in this order no lag is ever below 0.
  Task<bool> ask_well(Facts& facts, SteadyTime deadline) {
    const SteadyTime metadata_until = part(deadline, kMetadataPercent);
    const SteadyTime late_until = part(deadline, kLatePercent);
    const SteadyTime groups_until = part(deadline, kGroupsPercent);
    KafkaGroups groups(groups_filter_, cluster_, brokers_, kept_->cooperative, kept_->share_places, rights_);
    co_await greet_all(groups, facts, part(deadline, kGreetPercent), true);
    co_await read_large_metadata();
    co_await find_metadata(facts, metadata_until);
    // Who was learnt only now, and who has come back.
    co_await greet_all(groups, facts, late_until, false);
    const auto listing_started = clock_.steady();
    const auto responsive = brokers_.well(0);
    auto share_groups = groups.split_share_groups();
    KafkaEnds ends(cluster_, brokers_, rights_);
    const SteadyTime forwarded_until = part(groups_until, kForwardedPercent);
    std::vector<Task<bool>> tasks;
    tasks.push_back(share_groups.ask(nullptr, forwarded_until));
    tasks.push_back(reassignments_.query(cluster_, brokers_, forwarded_until));
    tasks.push_back(read_offsets(groups, groups_until, ends, deadline));
    co_await async::all(std::move(tasks));
    const std::size_t moved = co_await ends.ask_added(deadline);
    auto* const other = adviser();
    // Metadata is an essential request, so it is not sent when too little time is left.
    if (moved > 0 && other && clock_.steady() < groups_until) {
      const bool told = co_await ask_metadata(*other, deadline);
      if (told) co_await ends.ask_moved(deadline);
    }
    const auto took = clock_.steady() - listing_started;
    if (!defers_groups_) {
      is_large_ = has_large_metadata_ || groups.size() + share_groups.size() >= kManyKafkaGroups;
      lists_in_background_ = excuse_timeouts(responsive);
    }
    const bool large = has_large_metadata_ || pace_.cost() > Nanoseconds{};
    co_await async::run_borrowed(large ? pool_ : nullptr, [&] {
      if (lists_in_background_) return;
      groups.move_to(facts);
      share_groups.move_to(facts);
      cluster_.add_logs(facts);
      if (!defers_groups_) cluster_.add_sizes(facts);
    });
    if (!defers_groups_ && !lists_in_background_)
      pace_.note_listing(listing_started, facts.groups.size() < kManyKafkaGroups ? Nanoseconds{} : took);
    if (cluster_.is_fresh()) {
      cluster_.add_readings(facts, [this](std::int32_t id) { return brokers_.name_of(id); });
      tell_of_topics();
    }
    if (const auto error = std::exchange(metadata_error_, std::nullopt); error && !cluster_.is_fresh())
      facts.warnings.push_back(
          gap(GapPart::partitions, gap_reason(*error), "cannot read the metadata: " + error->message()));
    co_return true;
  }

  Task<bool> read_offsets(KafkaGroups& groups, SteadyTime groups_until, KafkaEnds& ends,
                          SteadyTime deadline) {
    co_await groups.ask(adviser(), groups_until);
    for (const auto& topic : kept_->events) topic.request_ends(cluster_);
    auto counted = defers_groups_ ? std::vector<KafkaTopic*>() : cluster_.due_counts();
    co_await ends.ask(std::move(counted), adviser(), deadline);
    co_return true;
  }

  /// Kafka hides what its user may not describe: a cluster without partitions may be well, or a missing
  /// right.
  void tell_of_topics() {
    const bool none = cluster_.has_no_topic();
    if (none && !no_topic_) {
      log::warning("kafka lists no topics: none exist, or the user lacks Describe on all of them",
                   {{"bootstrap", bootstrap_.empty() ? "" : bootstrap_.front().print()}});
    }
    no_topic_ = none;
  }

  /// Any broker that answers and is connected; another one each round.
  KafkaBroker* adviser() {
    for (auto* broker : brokers_.well(cluster_.round())) {
      if (broker->connection.is_open()) return broker;
    }
    const auto responsive = brokers_.well(cluster_.round());
    const auto usable = std::ranges::find_if(responsive, &KafkaBroker::is_usable);
    return usable == responsive.end() ? nullptr : *usable;
  }

  Task<void> greet_all(KafkaGroups& groups, Facts& facts, SteadyTime deadline, bool first_tells_metadata) {
    std::vector<Task<bool>> tasks;
    bool with_metadata = first_tells_metadata;
    for (auto* broker : brokers_.well(cluster_.round())) {
      if (broker->greeted == cluster_.round()) continue;
      tasks.push_back(greet(*broker, with_metadata, groups, facts, deadline));
      with_metadata = false;
    }
    co_await async::all(std::move(tasks));
  }

  /// The small question first: its answer is the round trip.
  Task<bool> greet(KafkaBroker& broker, bool with_metadata, KafkaGroups& groups, Facts& facts,
                   SteadyTime deadline) {
    broker.greeted = cluster_.round();
    const bool open = co_await brokers_.open(broker, kGroupsAndOffsets, deadline);
    if (!open) co_return false;
    auto& connection = broker.connection;
    enum class Asks : std::uint8_t { round_trip, metadata, groups, controller, visibility, disks };
    std::vector<KafkaRequest> requests;
    std::vector<Asks> asks;
    const auto add = [&](Asks what, const auto& request) {
      requests.push_back(connection.prepare(request));
      asks.push_back(what);
    };
    add(Asks::round_trip, kafka::ApiVersionsRequest());
    if (with_metadata) add(Asks::metadata, kafka::MetadataRequest());
    if (checks_visibility_) add(Asks::visibility, kafka::MetadataRequest{std::vector{kAbsentTopic}});
    const bool names_controller = controllers_.empty() && KafkaNamedController::is_named_by(connection);
    for (int i = 0; names_controller && i < KafkaNamedController::kTimes; ++i)
      add(Asks::controller, KafkaNamedController::request());
    const std::size_t essential = asks.size();
    if (!defers_groups_) add(Asks::groups, kafka::ListGroupsRequest());
    const bool reads_disks =
        clock_.steady() >= broker.next_disks && connection.version(kafka::Api::describe_log_dirs);
    if (reads_disks) {
      broker.next_disks = clock_.steady() + kKafkaDisksInterval;
      add(Asks::disks, kafka::DescribeLogDirsRequest());
    }
    const KafkaTake take = [&](std::size_t i, const KafkaReply& reply) -> Result<void> {
      switch (asks[i]) {
        case Asks::round_trip:
          return take_round_trip(broker, reply, facts);
        case Asks::metadata:
          return take_metadata(reply);
        case Asks::groups:
          return groups.read_list(broker, reply);
        case Asks::visibility:
          return take_visibility(reply);
        case Asks::disks:
          return take_disks(broker, reply, facts);
        case Asks::controller:
          return named_controller_.take(broker, reply, i + 1 == essential, facts);
      }
      return {};
    };
    const bool answered =
        co_await brokers_.converse(broker, kGroupsAndOffsets, std::move(requests), take, deadline);
    // A proxy or a managed service denies a request by closing the connection, which stays a hint.
    const auto failure = broker.failures.find(KafkaLane::disks);
    if (reads_disks && failure != broker.failures.end() && failure->second.error.kind() != ErrorKind::refused)
      disk_requests_.failed(broker.name(), failure->second.error);
    co_return answered;
  }

  Result<void> take_round_trip(const KafkaBroker& broker, const KafkaReply& reply, Facts& facts) const {
    if (reply.throttled) return {};  // it tells of a quota, and not of the way
    facts.round_trips.push_back({.member = broker.name(),
                                 .method = "kafka",
                                 .asked = reply.asked,
                                 .value = reply.asked.received - reply.asked.sent,
                                 .error = std::nullopt});
    return {};
  }

  Result<void> take_visibility(const KafkaReply& reply) {
    const auto read = kafka::MetadataReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    fewest_brokers_ = std::min(fewest_brokers_, read->brokers.size());
    sees_all_topics_ = std::ranges::count(read->topics, kafka::ErrorCode::topic_authorization_failed,
                                          &kafka::MetadataReply::Topic::error) == 0;
    return {};
  }

  /// Disk space is optional, so an unreadable reply does not fail the broker.
  Result<void> take_disks(const KafkaBroker& broker, const KafkaReply& reply, Facts& facts) {
    const auto read = kafka::DescribeLogDirsReply::read(reply.body, reply.version);
    disk_requests_.observe(broker.name(), read);
    if (!read) return {};
    for (const auto& [path, used, size] : read->directories)
      add_headroom(facts, broker.name(), "disk", used, size, sanitize(path));
    return {};
  }

  /// A large reply waits for read_large_metadata().
  Result<void> take_metadata(const KafkaReply& reply) {
    has_large_metadata_ = pool_ != nullptr && reply.body.size() >= kLargeMetadataBytes;
    if (has_large_metadata_) {
      large_metadata_.emplace(reply.body, reply.version);
      return {};
    }
    const auto read = kafka::MetadataReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    cluster_.update(*read);
    brokers_.update(cluster_);
    return {};
  }

  /// Only while no other request of this round uses the cluster.
  Task<void> read_large_metadata() {
    if (!large_metadata_) co_return;
    co_await async::run_borrowed(pool_, [this] {
      const auto reply = std::exchange(large_metadata_, std::nullopt);
      const auto read = kafka::MetadataReply::read(reply->first, reply->second);
      if (read) cluster_.update(*read);
      if (!read) metadata_error_ = read.error();
    });
    brokers_.update(cluster_);
  }

  Task<bool> ask_metadata(KafkaBroker& broker, SteadyTime deadline) {
    std::vector<KafkaRequest> requests;
    requests.push_back(broker.connection.prepare(kafka::MetadataRequest()));
    const KafkaTake take = [this](std::size_t, const KafkaReply& reply) -> Result<void> {
      return take_metadata(reply);
    };
    const bool told = co_await brokers_.converse(broker, "metadata", std::move(requests), take, deadline);
    co_await read_large_metadata();
    co_return told;
  }

  /// Where the broker that was asked with the greeting has not told the metadata: the other ones, then the
  /// bootstrap addresses, then the brokers of an earlier run.
  Task<void> find_metadata(Facts& facts, SteadyTime deadline) {
    for (auto* broker : brokers_.well(cluster_.round())) {
      if (cluster_.is_fresh()) co_return;
      const SteadyTime share = part(deadline, 50);
      if (broker->connection.is_open()) co_await ask_metadata(*broker, share);
    }
    std::vector<Unanswered> troubles;
    auto addresses = bootstrap_;
    addresses.insert(addresses.end(), recalled_.begin(), recalled_.end());
    for (std::size_t i = 0; i < addresses.size() && !cluster_.is_fresh(); ++i) {
      const std::size_t left = addresses.size() - i;
      const SteadyTime share = part(deadline, left == 1 ? 100 : 50);
      co_await ask_bootstrap(addresses[i], troubles, share);
      if (cluster_.is_fresh() && i >= bootstrap_.size()) was_recalled_ = true;
    }
    // Brokers that hang use up the time, so the next round begins with another one.
    if (!recalled_.empty()) std::ranges::rotate(recalled_, recalled_.begin() + 1);
    // One that is known as a broker by now speaks for itself.
    for (auto& trouble : troubles) {
      const bool known = std::ranges::any_of(
          brokers_.all(), [&trouble](const KafkaBroker* broker) { return broker->name() == trouble.member; });
      if (!known) facts.unanswered.push_back(std::move(trouble));
    }
  }

  /// Over a connection of its own: the address may be one that no broker advertises.
  Task<void> ask_bootstrap(const net::HostPort& address, std::vector<Unanswered>& troubles,
                           SteadyTime deadline) {
    const SteadyTime since = clock_.steady();
    KafkaConnection connection = access_.connect(address);
    auto done = co_await connection.open(deadline);
    if (done) {
      std::vector<KafkaRequest> requests;
      requests.push_back(connection.prepare(kafka::MetadataRequest()));
      const KafkaTake take = [this](std::size_t, const KafkaReply& reply) -> Result<void> {
        return take_metadata(reply);
      };
      done = co_await connection.exchange(std::move(requests), take, deadline);
      co_await read_large_metadata();
    }
    if (!done)
      troubles.push_back({address.print(), {since, clock_.steady()}, done.error().within("metadata")});
  }

  const Clock& clock_;
  async::WorkerPool* pool_;
  KafkaAccess access_;
  Traits traits_;
  bool checks_writes_;
  bool finds_bootstrap_;
  std::vector<net::HostPort> bootstrap_;
  std::string zookeeper_;
  KafkaVoters voters_;
  NameFilter groups_filter_;
  std::shared_ptr<Kept> kept_;
  KafkaCluster& cluster_ = kept_->cluster;
  KafkaRights& rights_ = kept_->rights;
  KafkaBrokers brokers_;
  KafkaListing listing_;
  bool lists_in_background_ = false;  ///< since a large listing ran out of time
  bool is_large_ = false;
  Bookmarks broker_names_;
  RememberedMembers remembered_;
  std::vector<net::HostPort> recalled_;  ///< brokers of an earlier run, until the metadata has been read
  bool was_recalled_ = false;  ///< the metadata came from one of them, and from no bootstrap address
  KafkaQuorumCheck quorum_check_;
  KafkaNamedController named_controller_;
  KafkaReassignments reassignments_;
  KafkaControllers controllers_;
  ConnectionCheck connection_check_;
  OptionalPart disk_requests_{GapPart::alarms, "its disk space", "Describe on the cluster"};
  std::shared_ptr<Canary> canary_;
  ListingPace pace_;                                                    ///< of the groups and their offsets
  bool defers_groups_ = false;                                          ///< in this round
  std::optional<std::pair<std::string, std::int16_t>> large_metadata_;  ///< body and version, not yet decoded
  std::optional<Error> metadata_error_;                                 ///< of a large reply in this round
  bool has_large_metadata_ = false;
  bool checks_visibility_ = false;         ///< in this round
  std::size_t fewest_brokers_ = SIZE_MAX;  ///< that any broker listed in that check
  std::optional<bool> sees_all_topics_;
  bool no_topic_ = false;  ///< the last metadata named none
};

ProbeMaker read(config::Fields& fields) {
  KafkaOptions options;
  kafka_fields(fields, options);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto tls = context.tls(options.tls);
    if (!tls) return std::unexpected(tls.error());
    auto login = KafkaLogin::make(context, options.sasl);
    if (!login) return std::unexpected(login.error());
    return std::make_unique<Kafka>(context, options, std::move(*tls), std::move(*login));
  };
  return with_certificates(options.tls, make);
}

std::span<const MetricFamily* const> families() {
  static const auto all = [] {
    std::vector<const MetricFamily*> found{&kKafkaBrokers,     &kKafkaBrokerUp,     &kKafkaBrokerLeaders,
                                           &kKafkaPartitions,  &kKafkaLeaderless,   &kKafkaUnderReplicated,
                                           &kKafkaUnderMinIsr, &kKafkaNotPreferred, &kListingInterval,
                                           &kListingDuration};
    const auto canary = kafka_canary_families();
    found.insert(found.end(), canary.begin(), canary.end());
    found.insert(found.end(), event_families().begin(), event_families().end());
    return found;
  }();
  return all;
}

}  // namespace

extern const ProbeKind kKafka;
const ProbeKind kKafka{
    .system = "kafka",
    .summary = "Kafka 2.4 to 4.x: consumer groups, brokers and the KRaft quorum.",
    .asks =
        "Brokers: Metadata, ListGroups, DescribeGroups and its equivalents for newer group protocols, "
        "OffsetFetch, ListOffsets, DescribeLogDirs, ListPartitionReassignments and DescribeConfigs (ACL: "
        "Describe on the "
        "cluster, topics and groups; DescribeConfigs on topics adds retention and min.insync.replicas). "
        "Fetch, if it is unclear whether the remaining offsets contain a message (optional ACL: Read on "
        "topics). DescribeQuorum, if no controllers are listed. Controllers: DescribeQuorum (ACL: Describe "
        "on the cluster), and an empty Fetch, which may "
        "be denied.",
    .metrics = families(),
    .read = &read,
    .threads_ended = &wait_for_kafka_canaries,
    .runbook_variables = add_kafka_variables,
};

}  // namespace qw::probes
