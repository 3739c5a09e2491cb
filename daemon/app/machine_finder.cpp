#include "daemon/app/machine_finder.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "daemon/core/model/facts.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kMachinesPoll = std::chrono::seconds(5);
constexpr Nanoseconds kMachinesLifetime = std::chrono::minutes(5);

HostSet host_labels_in(std::span<const RoundPtr> rounds) {
  HostSet out;
  for (const auto& round : rounds) {
    const auto* tuning = round->tuning.get();
    for (const auto& fact : round->facts->responded) out.emplace(machine_of(tuning, fact.member));
    for (const auto& fact : round->facts->unanswered) out.emplace(machine_of(tuning, fact.member));
    if (!round->risks) continue;
    for (const auto& [member, host] : round->risks->hosts) out.insert(host);
  }
  out.erase("");
  return out;
}

/// For each label, the labels that share a name or an address with it, including itself.
std::map<std::string, HostSet> find_overlaps(const HostEvidence& evidence, const HostSet& labels) {
  const HostAliases aliases(evidence);
  std::map<std::string, HostSet> by_alias, out;
  for (const auto& label : labels) {
    const auto machine = aliases.identify(label);
    for (const auto& alias : machine.aliases) by_alias[alias].insert(label);
  }
  for (const auto& [alias, sharing] : by_alias) {
    if (sharing.size() < 2) continue;
    for (const auto& label : sharing) out[label].insert(sharing.begin(), sharing.end());
  }
  return out;
}

/// Changes with the hosts of the clusters, and with the number of other targets.
std::size_t hash_hosts(const store::Snapshot& snapshot) {
  auto out = snapshot.rounds.size();
  for (const auto& round : snapshot.rounds) {
    if (!round->risks) continue;
    for (const auto& [member, host] : round->risks->hosts) out += std::hash<std::string>()(host);
  }
  return out;
}

}  // namespace

Machines group_by_machine(const HostEvidence& evidence, HostSet labels) {
  HostSet named;
  for (const auto& [address, name] : evidence.configured) named.insert(name);
  for (const auto& [name, addresses] : evidence.nodes) named.insert(name);
  labels.insert(named.begin(), named.end());

  // A name with the addresses of several machines overlaps with more labels than any of them, so it stays
  // apart.
  std::map<HostSet, std::vector<std::string>> groups;
  for (const auto& [label, overlaps] : find_overlaps(evidence, labels)) groups[overlaps].push_back(label);

  Machines out;
  for (const auto& [overlaps, group] : groups) {
    const auto best = std::ranges::min(group, {}, [&named](const std::string& label) {
      return std::tuple(!named.contains(label), is_loopback_name(label), is_ip_address(label));
    });
    for (const auto& label : group) {
      // Two entries of `hosts` remain two hosts.
      if (label != best && !named.contains(label)) out.names[label] = best;
    }
  }
  return out;
}

PodLists pods_of(std::span<const config::TargetConfig> targets) {
  PodLists out;
  for (const auto& target : targets) {
    if (target.pods) out.push_back(target.pods);
  }
  return out;
}

Task<void> MachineFinder::update(std::vector<RoundPtr> rounds, std::shared_ptr<const HostNames> hosts,
                                 PodLists pods) {
  HostEvidence evidence{.own = probes::own_names(clock_->steady())};
  HostSet labels, names;
  co_await async::run_borrowed(pool_, [&] {
    add_configured_hosts(hosts.get(), pods, evidence);
    labels = host_labels_in(rounds);
    names = names_to_look_up(evidence, labels);
    // Kubernetes has reported the addresses of its nodes.
    for (const auto& [node, addresses] : evidence.nodes) names.erase(node);
  });
  rounds.clear();

  const auto deadline = clock_->steady() + kHostLookupTimeout;
  const auto timed_out = co_await look_up_hosts(resolver_, std::move(names), deadline, &evidence);
  // An outage of DNS must not split the machines again.
  if (!timed_out.empty() && !machines_->names.empty()) co_return;

  Machines found;
  co_await async::run_borrowed(pool_, [&] { found = group_by_machine(evidence, std::move(labels)); });
  machines_ = std::make_shared<const Machines>(std::move(found));
}

Task<void> MachineFinder::run(const store::Store* store, const config::Config* config) {
  std::size_t known_hash = 0;
  std::shared_ptr<const HostNames> hosts;
  SteadyTime expires;
  while (true) {
    const bool awake = co_await async::sleep_until(next_tick(clock_->steady(), kMachinesPoll));
    if (!awake) co_return;
    const auto hash = hash_hosts(*store->snapshot());
    if (hash == known_hash && hosts == config->causes.hosts && clock_->steady() < expires) continue;
    known_hash = hash;
    hosts = config->causes.hosts;
    expires = clock_->steady() + kMachinesLifetime;
    auto updating = update(store->snapshot()->rounds, hosts, pods_of(config->targets));
    co_await std::move(updating);
  }
}

}  // namespace qw
