#include "probes/systems/kafka/kafka_brokers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// A cluster of more would be a mistake in somebody's reply.
constexpr std::size_t kMostBrokers = 1000;
constexpr std::string_view kAdvertised = " (the broker advertises this address: advertised.listeners)";

/// A request that the broker accepted, but did not answer. Share groups wait for other brokers instead.
const Unanswered* find_stalled_request(const KafkaBroker& broker) {
  const auto is_stall = [](const Unanswered& failure) {
    return failure.error.kind() == ErrorKind::timeout && failure.error.step() > ErrorStep::connect;
  };
  if (!broker.well) return broker.trouble && is_stall(*broker.trouble) ? &*broker.trouble : nullptr;
  for (const auto& [lane, failure] : broker.failures) {
    if (lane != KafkaLane::share_groups && is_stall(failure)) return &failure;
  }
  return nullptr;
}

}  // namespace

KafkaConnection KafkaAccess::connect(const net::HostPort& to, std::string purpose) const {
  // Addresses come and go in a long-running daemon.
  if (connectors->size() > 2 * kMostBrokers) connectors->clear();
  const auto& connector = connectors->try_emplace(to, net, clock, to, tls).first->second;
  return {clock, connector.sibling(std::move(purpose)), login};
}

void KafkaBrokers::update(const KafkaCluster& cluster) {
  const auto expected = cluster.expected();
  for (const auto& broker : brokers_) {
    broker->announced = false;
    // If another broker has taken the address, its replies must not count for this one.
    broker->gone = !std::ranges::binary_search(expected, broker->address.id) ||
                   std::ranges::count(cluster.brokers(), broker->name(), &KafkaAddress::name) > 0;
  }
  for (const auto& address : cluster.brokers()) {
    const auto known = std::ranges::find_if(brokers_, [&address](const auto& broker) {
      return broker->address.id == address.id && broker->address.name == address.name;
    });
    if (known != brokers_.end()) {
      (*known)->announced = true;
      (*known)->gone = false;
      continue;
    }
    // The same broker at another address.
    for (const auto& broker : brokers_) {
      if (broker->address.id == address.id) broker->gone = true;
    }
    if (brokers_.size() >= kMostBrokers) break;
    brokers_.push_back(std::make_unique<KafkaBroker>(address, access_.connect({address.host, address.port})));
  }
  missed_.clear();
  for (const auto id : expected) {
    if (find(id) == nullptr) missed_.push_back(id);
  }
}

void KafkaBrokers::recall_names(std::map<std::string, std::string>& stored) {
  std::map<std::string, std::string> current;
  std::set<std::string> taken;
  for (const auto& broker : brokers_) {
    if (broker->gone) continue;
    current[std::to_string(broker->address.id)] = broker->name();
    taken.insert(broker->name());
  }
  recalled_.clear();
  displaced_.clear();
  for (const auto id : missed_) {
    const auto found = stored.find(std::to_string(id));
    if (found == stored.end()) continue;
    // Another broker may have taken over the address.
    (taken.insert(found->second).second ? recalled_ : displaced_)[id] = found->second;
    current.insert(*found);
  }
  stored = std::move(current);
  name_by_elimination(taken);
}

/// If the bootstrap list has every other broker under its advertised address, the address that is left over
/// belongs to the only missing broker.
void KafkaBrokers::name_by_elimination(const std::set<std::string>& taken) {
  if (missed_.size() != 1 || !recalled_.empty() || !displaced_.empty()) return;
  std::set<std::string> left;
  for (const auto& address : configured_) left.insert(address.print());
  for (const auto& name : taken) {
    if (left.erase(name) == 0) return;
  }
  if (!taken.empty() && left.size() == 1) recalled_[missed_.front()] = *left.begin();
}

void KafkaBrokers::begin_round() {
  std::erase_if(brokers_, [](const auto& broker) { return broker->gone; });
  for (const auto& broker : brokers_) {
    broker->trouble.reset();
    broker->failures.clear();
    broker->throttled = false;
    broker->named_controller.reset();
    // It may stay idle for days after a large reply.
    if (broker->aside) broker->aside->release_buffer();
  }
}

KafkaBroker* KafkaBrokers::find(std::int32_t id) {
  const auto found = std::ranges::find_if(
      brokers_, [id](const auto& broker) { return broker->address.id == id && !broker->gone; });
  return found == brokers_.end() ? nullptr : found->get();
}

std::string KafkaBrokers::name_of(std::int32_t id) const {
  const auto found = std::ranges::find_if(
      brokers_, [id](const auto& broker) { return broker->address.id == id && !broker->gone; });
  return found == brokers_.end() ? fmt::format("broker {}", id) : (*found)->name();
}

std::vector<KafkaBroker*> KafkaBrokers::all() {
  std::vector<KafkaBroker*> found;
  for (const auto& broker : brokers_) {
    if (!broker->gone) found.push_back(broker.get());
  }
  return found;
}

std::vector<KafkaBroker*> KafkaBrokers::well(std::uint64_t round) {
  auto found = all();
  std::erase_if(found, [](const KafkaBroker* broker) { return !broker->well; });
  if (!found.empty())
    std::ranges::rotate(found, found.begin() + static_cast<std::ptrdiff_t>(round % found.size()));
  return found;
}

KafkaConnection& KafkaBrokers::aside(KafkaBroker& broker) const {
  if (!broker.aside)
    broker.aside = std::make_unique<KafkaConnection>(
        access_.connect({broker.address.host, broker.address.port}, "aside"));
  return *broker.aside;
}

Task<bool> KafkaBrokers::open(KafkaBroker& broker, std::string_view what, SteadyTime deadline) {
  const SteadyTime since = access_.clock.steady();
  auto opened = co_await broker.connection.open(deadline);
  broker.well = opened.has_value();
  broker.reached = broker.reached || broker.well;
  if (broker.well) co_return true;
  // An address that nobody has written down is looked for in vain.
  const bool strange = broker.announced && !broker.reached &&
                       std::ranges::find(configured_, broker.connection.address()) == configured_.end();
  const auto& error = opened.error();
  fail_broker(broker, what, since,
              strange ? error.reworded(error.message() + std::string(kAdvertised)) : error);
  co_return false;
}

KafkaConnection& KafkaBrokers::own_connection(KafkaBroker& broker, KafkaLane lane) const {
  auto found = broker.lanes.find(lane);
  if (found == broker.lanes.end()) {
    const auto purpose = fmt::format("lane {}", std::to_underlying(lane));
    found = broker.lanes.emplace(lane, access_.connect(broker.connection.address(), purpose)).first;
  }
  return found->second;
}

Task<bool> KafkaBrokers::converse(KafkaBroker& broker, std::string_view what,
                                  std::vector<KafkaRequest> requests, KafkaTake take, SteadyTime deadline) {
  if (requests.empty()) co_return true;
  std::map<KafkaLane, Batch> batches;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto lane = lane_of(requests[i].api);
    const bool is_separate = lane == KafkaLane::share_groups || broker.lanes.contains(lane);
    auto& batch = batches[is_separate ? lane : KafkaLane::essential];
    batch.requests.push_back(std::move(requests[i]));
    batch.indexes.push_back(i);
  }
  std::vector<Task<bool>> tasks;
  for (auto& [lane, batch] : batches) {
    auto& connection = lane == KafkaLane::essential ? broker.connection : own_connection(broker, lane);
    tasks.push_back(send(broker, connection, what, std::move(batch), take, deadline));
  }
  if (tasks.size() == 1) co_return co_await std::move(tasks.front());
  const auto answered = co_await async::all(std::move(tasks));
  co_return std::ranges::count(answered, false) == 0;
}

Task<bool> KafkaBrokers::send(KafkaBroker& broker, KafkaConnection& connection, std::string_view what,
                              Batch batch, const KafkaTake& take, SteadyTime deadline) {
  const SteadyTime since = access_.clock.steady();
  std::vector<KafkaLane> lanes;
  for (const auto& request : batch.requests) lanes.push_back(lane_of(request.api));
  std::size_t answered = 0;
  const KafkaTake count = [&](std::size_t i, const KafkaReply& reply) {
    auto taken = take(batch.indexes[i], reply);
    if (taken) answered = i + 1;
    return taken;
  };
  Result<void> done;
  // The greeting has checked the main connection in this round.
  if (&connection != &broker.connection || !connection.is_open()) done = co_await connection.open(deadline);
  if (done) done = co_await connection.exchange(std::move(batch.requests), count, deadline);
  // A broker that delays replies because of a quota is not failing.
  broker.throttled = broker.throttled || connection.is_throttled();
  if (done || connection.is_throttled()) co_return done.has_value();

  const auto lane = lanes[answered];
  if (lane == KafkaLane::essential) {
    broker.well = false;
    fail_broker(broker, what, since, done.error());
    co_return false;
  }
  refused(broker, lane, {since, access_.clock.steady()}, done.error());
  if (done.error().kind() == ErrorKind::timeout) own_connection(broker, lane);
  co_return false;
}

void KafkaBrokers::refused(KafkaBroker& broker, KafkaLane lane, RequestTimes asked, const Error& error) {
  broker.failures.try_emplace(lane, Unanswered{broker.name(), asked, error});
}

void KafkaBrokers::fail_broker(KafkaBroker& broker, std::string_view what, SteadyTime sent,
                               const Error& error) {
  if (!broker.trouble)
    broker.trouble = Unanswered{broker.name(), {sent, access_.clock.steady()}, error.within(what)};
}

void KafkaBrokers::add_unanswered(Facts& into) const {
  for (const auto& broker : brokers_) {
    if (!broker->gone && broker->trouble) into.unanswered.push_back(*broker->trouble);
  }
}

void KafkaBrokers::add_warnings(Facts& into) const {
  for (const auto& broker : brokers_) {
    if (broker->gone) continue;
    for (const auto& [lane, failure] : broker->failures) {
      if (broker->well) into.warnings.push_back(failed_kafka_request(lane, failure.error, broker->name()));
    }
    if (!broker->throttled) continue;
    into.warnings.push_back(
        gap(GapPart::consumer_groups, GapReason::timeout,
            "the broker is throttling quorumwatch for exceeding a quota, so some requests do not finish in "
            "time: raise request_percentage and consumer_byte_rate for the quorumwatch user",
            broker->name()));
  }
}

/// The leader of each partition of __consumer_offsets coordinates a share of the groups.
void KafkaBrokers::add_missing_coordinators(const KafkaCluster& cluster, Facts& into) {
  const auto* const offsets = cluster.offsets_topic();
  if (offsets == nullptr) return;
  std::size_t missing = 0;
  for (const auto& partition : offsets->partitions) {
    const auto* const leader = find(partition.leader);
    if (!partition.hidden && (leader == nullptr || !leader->well)) ++missing;
  }
  if (missing == 0) return;
  into.warnings.push_back(gap(
      GapPart::consumer_groups, GapReason::unavailable,
      fmt::format("some consumer groups are not monitored because their coordinator is unavailable: {} of "
                  "{} partitions of __consumer_offsets {} no leader that responds",
                  missing, offsets->partitions.size(), missing == 1 ? "has" : "have")));
}

std::string KafkaBrokers::describe_missing(std::int32_t id) const {
  if (recalled_.contains(id)) return fmt::format("broker {} is missing from the cluster", id);
  if (!displaced_.contains(id)) return "the broker is missing from the cluster and its address is unknown";
  for (const auto& broker : brokers_) {
    if (!broker->gone && broker->name() == displaced_.at(id))
      return fmt::format("broker {} is missing from the cluster, and its address now belongs to broker {}",
                         id, broker->address.id);
  }
  return fmt::format("broker {} is missing from the cluster", id);
}

void KafkaBrokers::add_readings(const KafkaCluster& cluster, Facts& into) const {
  const SteadyTime now = access_.clock.steady();
  for (const auto& broker : brokers_) {
    if (broker->gone) continue;
    into.readings.push_back({&kKafkaBrokerUp, {{"member", broker->name()}}, broker->well ? 1.0 : 0.0});
  }
  if (!cluster.is_fresh()) return;
  for (const auto id : missed_) {
    const std::string name = recalled_.contains(id) ? recalled_.at(id) : fmt::format("broker {}", id);
    into.unanswered.push_back({name, {now, now}, Error(ErrorKind::unreachable, describe_missing(id))});
    into.readings.push_back({&kKafkaBrokerUp, {{"member", name}}, 0.0});
  }
}

/// Heartbeats have their own thread, so the controller does not fence a broker whose disk hangs. A timeout
/// alone could be the daemon's own problem, so the other leaders must also have lost a follower.
void KafkaBrokers::add_hung_leaders(const KafkaCluster& cluster, Facts& into) const {
  const auto is_missing = [](const auto& broker) { return !broker->gone && !broker->announced; };
  if (!cluster.is_fresh() || !missed_.empty() || std::ranges::any_of(brokers_, is_missing)) return;
  std::map<std::int32_t, const Unanswered*> hung;
  for (const auto& broker : brokers_) {
    const auto* const stalled = broker->gone ? nullptr : find_stalled_request(*broker);
    if (stalled != nullptr) hung[broker->address.id] = stalled;
  }
  if (hung.empty()) return;
  const auto leaders = cluster.leaders();
  if (std::ranges::none_of(leaders,
                           [&hung](const auto& one) { return one.second && !hung.contains(one.first); }))
    return;
  for (const auto& [id, failure] : hung) {
    if (!leaders.contains(id)) continue;
    into.service.push_back({.member = failure->member,
                            .asked = failure->asked,
                            .operation = Operation::write,
                            .outcome = ServiceOutcome::unavailable,
                            .reported = true,
                            .essential = true,
                            .reason = "the broker hangs, but the controller keeps it as a partition leader"});
  }
}

}  // namespace qw::probes
