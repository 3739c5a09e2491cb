// Three scripted brokers for tests/bench/storm: storm_kafka PARTITIONS. It prints the bootstrap address. Each
// topic has one busy group, and SIGUSR1 stops all consumers.
#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <deque>

#include "tests/unit/systems/kafka/scripted_kafka.hpp"

namespace {

using qw::testing::ScriptedCluster;
using Brokers = std::deque<qw::testing::ScriptedKafka>;

constexpr int kBrokers = 3, kPartitionsPerTopic = 50;
volatile std::sig_atomic_t consumers_stopped = 0;

void add_topic(int number, ScriptedCluster& cluster, Brokers& brokers) {
  const auto name = fmt::format("events-{:05}", number);
  auto& group = brokers[static_cast<std::size_t>(number % kBrokers)].groups["readers-of-" + name];
  group.members.push_back({.id = "reader", .assigned = {}});
  for (int i = 0; i < kPartitionsPerTopic; ++i) {
    auto& partition = cluster.topics[name].partitions.emplace_back();
    partition.leader = 1 + ((number + i) % kBrokers);
    partition.replicas = partition.in_sync = {partition.leader, 1 + (partition.leader % kBrokers)};
    group.members.front().assigned[name].push_back(i);
    group.commits[name][i] = 0;
  }
}

void advance_to(std::int64_t end, ScriptedCluster& cluster, Brokers& brokers) {
  for (auto& [name, topic] : cluster.topics) {
    for (auto& partition : topic.partitions) partition.end = end;
  }
  for (auto& broker : brokers) {
    for (auto& [name, group] : broker.groups) {
      if (consumers_stopped != 0) {
        group.state = "Empty";
        group.members.clear();
        continue;
      }
      for (auto& [partition, offset] : group.commits.begin()->second) offset = end;
    }
  }
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 2) return 2;
  std::signal(SIGUSR1, [](int) { consumers_stopped = 1; });
  boost::asio::io_context io{1};
  ScriptedCluster cluster;
  Brokers brokers;
  for (int id = 1; id <= kBrokers; ++id) cluster.alive[id] = &brokers.emplace_back(io, cluster, id);
  for (int i = 0; i < std::stoi(arguments[1]) / kPartitionsPerTopic; ++i) add_topic(i, cluster, brokers);
  fmt::print("{}\n", brokers.front().address());
  std::fflush(stdout);
  for (std::int64_t end = 1000;; end += 20) {
    advance_to(end, cluster, brokers);
    io.run_for(std::chrono::seconds(2));
  }
}
