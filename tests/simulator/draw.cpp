#include <algorithm>

#include "tests/simulator/dice.hpp"
#include "tests/simulator/scenario.hpp"

namespace qw::sim {
namespace {

ClusterPlan draw_cluster(Dice& dice, Index hosts, bool has_peers) {
  using enum System;
  ClusterPlan out{.system = dice.pick({etcd, postgres, postgres, redis, kafka})};
  const Index size = out.system == postgres ? dice.pick<Index>({1, 2, 3, 3}) : 3;
  for (Index host = dice.below(hosts); out.hosts.size() < size; ++host) out.hosts.push_back(host % hosts);
  if (dice.percent(15)) out.interval = dice.pick({2, 10, 15});
  out.write_check = out.system != kafka && dice.percent(30);
  out.one_node = has_peers && dice.percent(30);
  out.stream = out.system == redis && dice.percent(50);
  // The members share one address, as behind a proxy.
  if (out.system == etcd && dice.percent(25)) out.hosts.assign(size, out.hosts.front());
  return out;
}

/// Two sites of two hosts, mostly with a daemon on each host.
void draw_mesh(Dice& dice, Scenario& out) {
  out.clusters.push_back({.system = System::nodes, .hosts = {0, 1, 2, 3}});
  out.daemons =
      dice.percent(70) ? out.clusters[0].hosts : std::vector<Index>{dice.pick<Index>({0, kServerHosts})};
  if (dice.percent(30)) out.clusters.push_back(draw_cluster(dice, 4, false));
}

void draw_clusters(Dice& dice, Scenario& out) {
  const auto hosts = dice.pick<Index>({3, 3, 4, kServerHosts});
  const auto daemons = dice.pick<Index>({1, 1, 1, 2, 2, 3});
  const Index first = dice.percent(35) ? 0 : kServerHosts;
  for (Index i = 0; i < daemons; ++i) out.daemons.push_back(first + i);
  for (int left = dice.pick({1, 1, 1, 2, 2, 2, 2, 3, 3, daemons > 1 ? 2 : 5}); left > 0; --left)
    out.clusters.push_back(draw_cluster(dice, hosts, daemons > 1));
}

void draw_installation(Dice& dice, Scenario& out) {
  (dice.percent(9) ? draw_mesh : draw_clusters)(dice, out);
  if (dice.percent(40)) out.lag_limit = 120;
  dice.percent(65);  // an unused throw, without which every seed would draw another scenario
  out.phase = dice.below(30);
  out.clusters[0].unshared = out.clusters[0].system == System::nodes && out.phase % 3 == 0;
  if (dice.percent(15)) {
    out.change = dice.pick({Override::lowered, Override::delayed, Override::disabled});
    out.overridden =
        dice.pick<std::string_view>({"NoLeader", "QuorumLost", "TargetDown", "IsolatedLeader",
                                     "ConsumerStopped", "PartitionsUnderMinIsr", "MonitorIsolated"});
  }
  // Long enough for reports of lost data and for warnings to end.
  if (dice.percent(10)) out.tail = 1200;
}

FaultKind draw_cluster_fault(Dice& dice, const ClusterPlan& cluster) {
  using enum FaultKind;
  if (cluster.system == System::etcd || dice.percent(22))
    return dice.pick(
        {crash, crash, crash, hang, hang, disk_full, wrong_password, rolling_restart, switchover});
  if (cluster.system == System::kafka)
    return dice.pick({shards_degraded, shards_offline, shards_offline, consumer_stopped, consumer_stopped,
                      consumer_hung, consumer_hung, consumer_crawls, partial_reply});
  if (cluster.system == System::postgres)
    return dice.pick({promotion, promotion, disk_full, disk_full, crash, database_full, database_full,
                      slot_lost, replay_paused, replay_paused});
  return cluster.stream && dice.percent(70) ? consumer_stopped
                                            : dice.pick({sentinel_crash, sentinel_crash, disk_full, crash});
}

/// Faults must meet to interact, so most of them begin during the previous one.
Fault draw_timing(Dice& dice, const Scenario& scenario) {
  const auto& earlier = scenario.faults;
  Fault out;
  out.at = earlier.empty() ? dice.pick({0, 60, 60, 90}) : earlier.back().at;
  if (!earlier.empty())
    out.at += dice.between(0, dice.pick({10, 150, std::min(earlier.back().length, 400) + 60}));
  out.length = dice.percent(3) ? 1300 : dice.between(5, dice.pick({40, 200, 600, 600}));
  if (dice.percent(72)) return out;

  // A fault flaps, comes in glimpses that no alert should report, or pauses briefly.
  const auto rhythm = dice.below(5);
  out.on = rhythm < 3 ? dice.between(5, 40) : rhythm == 3 ? dice.between(3, 8) : dice.between(60, 130);
  out.off = rhythm < 3 ? dice.between(10, 40) : rhythm == 3 ? dice.between(60, 150) : dice.between(5, 20);
  out.length = dice.between(200, 700);
  return out;
}

void add_host_fault(Dice& dice, Fault fault, const std::vector<Index>& hosts, Scenario& out) {
  using enum FaultKind;
  fault.kind = dice.pick(
      {power_loss, power_loss, unplugged, unplugged, partitioned, partitioned, clock_step, clock_drift});
  if (fault.kind == clock_step || fault.kind == clock_drift) {
    fault.amount = dice.pick({300, 2500, 2500, 400'000});
    fault.subject = hosts.front();
    fault.length = std::max(fault.length, dice.between(5, 600));
    fault.on = fault.off = 0;
    out.faults.push_back(fault);
  } else if (fault.kind == unplugged && dice.percent(30)) {
    // A switch fails.
    for (Index host = 0; host < kServerHosts; ++host) out.faults.emplace_back(fault).subject = host;
  } else {
    for (const auto host : hosts) out.faults.emplace_back(fault).subject = host;
  }
}

void add_network_fault(Dice& dice, Fault fault, Index hosts, Scenario& out) {
  using enum FaultKind;
  const bool is_loss = dice.percent(60);
  fault.kind = is_loss ? dice.pick({link_loss, path_loss, site_loss, site_loss})
                       : dice.pick({link_delay, path_delay, site_delay, site_delay});
  fault.amount = is_loss ? dice.pick({10, 40, 40}) : dice.pick({150, 500});
  fault.subject = dice.below(hosts);
  fault.part = (fault.subject + 1 + dice.below(hosts - 1)) % hosts;
  fault.length = dice.between(100, 500);
  fault.on = fault.off = 0;
  out.faults.push_back(fault);
}

void add_cluster_fault(Dice& dice, Fault fault, const std::vector<Index>& members, Scenario& out) {
  using enum FaultKind;
  auto& cluster = out.clusters[fault.subject];
  fault.kind = draw_cluster_fault(dice, cluster);
  if (fault.kind == crash || fault.kind == hang || fault.kind == sentinel_crash) {
    for (const auto member : members) out.faults.emplace_back(fault).part = member;
    return;
  }
  // The failure of a part is often left alone for a while.
  if (fault.kind >= shards_degraded && fault.kind <= consumer_crawls && dice.percent(70))
    fault.length = dice.between(400, 900) + (fault.kind == consumer_hung ? 500 : 0);
  if (fault.kind == partial_reply) fault.part = dice.below(3);
  if (fault.kind == replay_paused) fault.part = cluster.hosts.size() - 1;
  if (fault.kind >= consumer_stopped && fault.kind <= consumer_crawls && !cluster.stream)
    fault.part = dice.below(2);
  if (fault.kind == disk_full && cluster.system != System::kafka && dice.percent(70))
    cluster.write_check = true;
  if (fault.kind == rolling_restart) fault.length = 150;
  if (fault.kind == switchover) fault.length = 1;
  if (fault.kind == promotion || fault.kind == slot_lost || fault.length <= 150) fault.on = fault.off = 0;
  out.faults.push_back(fault);
}

void add_daemon_fault(Dice& dice, Fault fault, Scenario& out) {
  using enum FaultKind;
  fault.kind = dice.pick({daemon_down, daemon_down, daemon_paused, daemon_reload, daemon_cut_off,
                          daemon_cut_off, unplugged, delivery_error, delivery_timeout});
  fault.subject = dice.below(out.daemons.size());
  if (fault.kind == unplugged) fault.subject = out.daemons[fault.subject];
  if (fault.kind == daemon_down || fault.kind == daemon_paused)
    fault.length = dice.between(2, dice.pick({10, 10, 120, 700}));
  if (fault.kind >= delivery_error && dice.percent(60)) {
    fault.part = 1 + dice.below(2);
    fault.length += 400;
  }
  if (fault.kind == daemon_reload) fault.length = 1;
  if (fault.length <= 150) fault.on = fault.off = 0;
  out.faults.push_back(fault);
}

/// Most faults concern the first cluster, and its leader.
void draw_fault(Dice& dice, Scenario& out) {
  auto fault = draw_timing(dice, out);
  fault.subject = dice.percent(65) ? 0 : dice.below(out.clusters.size());
  const auto& cluster = out.clusters[fault.subject];
  const auto size = cluster.hosts.size();
  const auto first = dice.percent(40) ? 0 : dice.below(size);
  const auto count = std::min(size, dice.pick<Index>({1, 1, 1, 2, 3}));
  std::vector<Index> members, hosts;
  for (Index i = 0; i < count; ++i) hosts.push_back(cluster.hosts[members.emplace_back((first + i) % size)]);

  const auto area = dice.below(out.faults.empty() ? 75 : 100);
  if (area < 22) return add_host_fault(dice, fault, hosts, out);
  if (area >= 75) return add_daemon_fault(dice, fault, out);
  if (cluster.system == System::nodes) return add_network_fault(dice, fault, size, out);
  add_cluster_fault(dice, fault, members, out);
}

/// A fault spreads, or a person works around it.
void add_aggravation(Dice& dice, const Fault& earlier, Fault fault, Scenario& out) {
  using enum FaultKind;
  const auto& cluster = out.clusters[fault.subject];
  if (cluster.system == System::nodes) return;
  const bool is_of_consumer = earlier.kind >= consumer_stopped && earlier.kind <= consumer_crawls;
  const auto choice = dice.below(100);
  if (earlier.kind == consumer_hung && choice < 60) {
    out.faults.push_back({.kind = consumer_restart,
                          .subject = fault.subject,
                          .part = earlier.part,
                          .at = fault.at,
                          .length = earlier.at + earlier.length - fault.at + 1,
                          .on = 3,
                          .off = dice.between(100, 400)});
  } else if (is_of_consumer && choice < 70) {
    out.faults.push_back({.kind = group_deleted,
                          .subject = fault.subject,
                          .part = earlier.part,
                          .at = fault.at,
                          .length = kForever});
  } else if (earlier.kind == shards_offline && choice < 60) {
    for (const Index shard : {0U, 1U})
      out.faults.push_back(
          {.kind = shards_offline, .subject = fault.subject, .part = shard, .at = fault.at, .length = 600});
  } else if (dice.percent(25) && (cluster.system == System::kafka || cluster.system == System::postgres)) {
    fault.kind = cluster.system == System::kafka ? partial_reply : promotion;
    if (fault.kind == partial_reply) {
      fault.part = dice.below(3);
      if (dice.percent(20)) fault.length = kForever;
    }
    out.faults.push_back(fault);
  } else if (dice.percent(55)) {
    // The first leader dies, and may never return.
    fault.kind = crash;
    if (dice.percent(50)) fault.length = kForever;
    out.faults.push_back(fault);
  } else {
    fault.kind = crash;
    for (Index member = 0; member < cluster.hosts.size(); ++member)
      out.faults.emplace_back(fault).part = member;
  }
}

void add_disturbance_of_daemon(Dice& dice, const Fault& earlier, Fault fault, Scenario& out) {
  using enum FaultKind;
  fault.kind =
      dice.pick({daemon_down, daemon_down, daemon_paused, daemon_paused, delivery_error, delivery_timeout});
  fault.subject = dice.below(out.daemons.size());
  if (fault.kind == daemon_down) {
    // After a long downtime, the daemon starts with old stored state.
    fault.length = dice.percent(40) ? dice.between(700, 2400) : dice.between(2, 10);
  } else if (fault.kind == daemon_paused) {
    // Whatever stalls the servers often stalls the daemon just afterwards.
    if (earlier.off > 0) fault.at = earlier.at + earlier.on;
    fault.length = dice.between(20, 120);
  } else {
    fault.at = earlier.at;
    fault.length = std::min(earlier.length, 900);
    fault.part = 1 + dice.below(2);
  }
  out.faults.push_back(fault);
}

/// Incidents attract overload, restarts and hasty repairs, so these are drawn during one of the first faults.
void draw_complication(Dice& dice, Index first_faults, Scenario& out) {
  using enum FaultKind;
  const auto earlier = out.faults[dice.below(first_faults)];
  const bool is_of_part = earlier.kind >= disk_full && earlier.kind <= consumer_crawls;
  Fault fault{.subject = earlier.is_of_cluster() ? earlier.subject : dice.below(out.clusters.size()),
              .at = earlier.at + dice.between(earlier.length / 4, earlier.length * 3 / 4),
              .length = dice.between(5, 400)};
  const auto area = dice.below(100);
  if (area < (is_of_part ? 70U : 35U)) return add_aggravation(dice, earlier, fault, out);
  if (area < 88 || out.clusters[fault.subject].one_node)
    return add_disturbance_of_daemon(dice, earlier, fault, out);
  const auto change = dice.below(3);
  fault.kind = change == 0 ? target_removed : target_renamed;
  if (dice.percent(50)) fault.length = kForever;
  if (change == 2) return;
  out.faults.push_back(fault);
}

/// A replica that was lost long ago, or a target whose series fill the store.
void draw_neglect(Dice& dice, Scenario& out) {
  const auto& first = out.clusters.front();
  if (first.system != System::nodes && first.hosts.size() > 2 && dice.percent(first.stream ? 35 : 12))
    out.faults.push_back({.kind = FaultKind::crash, .part = 2, .at = dice.pick({0, 30}), .length = kForever});
  if (out.daemons.size() > 1 || !dice.percent(5)) return;
  constexpr Index kSpareHost = 9;
  out.max_series = 3000;
  out.faults.push_back({.kind = FaultKind::many_slots,
                        .subject = out.clusters.size(),
                        .at = 20,
                        .length = kForever,
                        .amount = 1000});
  out.clusters.push_back({.system = System::postgres, .hosts = {kSpareHost}, .interval = 15});
}

}  // namespace

Scenario draw_scenario(std::uint32_t seed) {
  if (seed >= kFirstEscalationSeed) return draw_escalation_scenario(seed);
  if (seed >= kFirstConsumerSeed) return draw_consumer_scenario(seed);
  Dice dice(seed);
  Scenario out;
  draw_installation(dice, out);
  for (int left = dice.pick({1, 1, 1, 2, 2, 3, 4}); left > 0; --left) draw_fault(dice, out);
  const auto first_faults = out.faults.size();
  for (int left = dice.pick({0, 1, 1, 2, 2, 3}); left > 0; --left) draw_complication(dice, first_faults, out);
  // Long enough for a page about an unknown subject to end.
  if (std::ranges::count(out.faults, kForever, &Fault::length) > 0 && dice.percent(70)) out.tail = 1200;
  draw_neglect(dice, out);
  return out;
}

}  // namespace qw::sim
