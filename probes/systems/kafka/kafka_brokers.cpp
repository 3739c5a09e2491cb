#include "probes/systems/kafka/kafka_brokers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// A cluster of more would be a mistake in somebody's reply.
constexpr std::size_t kMostBrokers = 1000;
constexpr std::string_view kAdvertised = " (the broker advertises this address: advertised.listeners)";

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
    broker->gone = !std::ranges::binary_search(expected, broker->address.id);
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
  for (const auto id : missed_) {
    const auto found = stored.find(std::to_string(id));
    // Another broker may have taken over the address.
    if (found == stored.end() || !taken.insert(found->second).second) continue;
    recalled_[id] = found->second;
    current.insert(*found);
  }
  stored = std::move(current);
  name_by_elimination(taken);
}

/// If the bootstrap list has every other broker under its advertised address, the address that is left over
/// belongs to the only missing broker.
void KafkaBrokers::name_by_elimination(const std::set<std::string>& taken) {
  if (missed_.size() != 1 || !recalled_.empty()) return;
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
    broker->throttled = false;
    broker->named_controller.reset();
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

Task<bool> KafkaBrokers::converse(KafkaBroker& broker, std::string_view what,
                                  std::vector<KafkaRequest> requests, KafkaTake take, SteadyTime deadline) {
  if (requests.empty()) co_return true;
  const SteadyTime since = access_.clock.steady();
  auto done = co_await broker.connection.exchange(std::move(requests), std::move(take), deadline);
  // One that lets us wait for a quota is not silent.
  broker.throttled = broker.connection.is_throttled();
  broker.well = done.has_value() || broker.throttled;
  if (!broker.well) fail_broker(broker, what, since, done.error());
  co_return done.has_value();
}

void KafkaBrokers::refused(KafkaBroker& broker, std::string_view what, RequestTimes asked,
                           const Error& error) {
  if (!broker.trouble) broker.trouble = Unanswered{broker.name(), asked, error.within(what)};
}

void KafkaBrokers::fail_broker(KafkaBroker& broker, std::string_view what, SteadyTime sent,
                               const Error& error) {
  refused(broker, what, {sent, access_.clock.steady()}, error);
}

void KafkaBrokers::add_unanswered(Facts& into) const {
  for (const auto& broker : brokers_) {
    if (!broker->gone && broker->trouble) into.unanswered.push_back(*broker->trouble);
  }
}

void KafkaBrokers::add_warnings(Facts& into) const {
  for (const auto& broker : brokers_) {
    if (broker->gone || !broker->throttled) continue;
    into.warnings.push_back(
        gap(GapPart::consumer_groups, GapReason::timeout,
            "the broker is throttling quorumwatch for exceeding a quota, so some requests do not finish in "
            "time: raise request_percentage and consumer_byte_rate for the quorumwatch user",
            broker->name()));
  }
}

void KafkaBrokers::add_readings(const KafkaCluster& cluster, Facts& into) const {
  const SteadyTime now = access_.clock.steady();
  for (const auto& broker : brokers_) {
    if (broker->gone) continue;
    into.readings.push_back({&kKafkaBrokerUp, {{"member", broker->name()}}, broker->well ? 1.0 : 0.0});
  }
  if (!cluster.is_fresh()) return;
  for (const auto id : missed_) {
    const bool known = recalled_.contains(id);
    const std::string name = known ? recalled_.at(id) : fmt::format("broker {}", id);
    const auto reason = known ? fmt::format("broker {} is missing from the cluster", id)
                              : "the broker is missing from the cluster and its address is unknown";
    into.unanswered.push_back({name, {now, now}, Error(ErrorKind::unreachable, reason)});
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
    if (broker->gone || broker->well || !broker->trouble) continue;
    const auto& error = broker->trouble->error;
    if (error.kind() == ErrorKind::timeout && error.step() > ErrorStep::connect)
      hung[broker->address.id] = &*broker->trouble;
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
