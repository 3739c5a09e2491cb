#include "tests/unit/alerting/causes/installation_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "probes/network/nodes/mesh.hpp"

namespace qw::installation {
namespace {

std::vector<probes::MeshNode> mesh_nodes(Index count) {
  std::vector<probes::MeshNode> nodes;
  for (Index host = 0; host < count; ++host) nodes.push_back({.name = host_name(host)});
  return nodes;
}

void add_cluster(Installation& site, Index hosts, Dice& dice) {
  const auto system = static_cast<System>(hosts < 3 ? dice.between(1, 2) : dice.below(3));
  const Index voters = hosts >= 5 && dice.percent(30) ? 5 : 3;
  const Index size = system == System::etcd ? voters : std::min(hosts, dice.between(2, 3));
  std::vector<Index> places(hosts);
  std::iota(places.begin(), places.end(), Index{0});
  dice.shuffle(places);
  const Index cluster = site.clusters.size();
  site.clusters.push_back(
      {.system = system, .first = site.members.size(), .size = size, .is_busy = dice.percent(50)});
  for (Index i = 0; i < size; ++i)
    site.members.push_back({.host = places[i],
                            .cluster = cluster,
                            .name = fmt::format("{}:{}", site.hosts[places[i]], 7000 + cluster)});
}

/// The pairs of hosts, and the ports, that a daemon or a member connects to.
struct Traffic {
  explicit Traffic(const Installation& site) {
    const auto use = [&](Index from, Index cluster) {
      for (Index i = 0; i < site.clusters[cluster].size; ++i) {
        const Index member = site.clusters[cluster].first + i;
        if (site.members[member].host == from) continue;
        ports.emplace(from, member);
        paths.insert(std::minmax(from, site.members[member].host));
      }
    };
    for (const auto& member : site.members) use(member.host, member.cluster);
    for (const auto& daemon : site.daemons) {
      for (const auto cluster : daemon.clusters) use(daemon.host, cluster);
      for (const auto peer : daemon.peers) paths.insert(std::minmax(daemon.host, peer));
    }
  }
  std::set<std::pair<Index, Index>> paths, ports;
};

Fault draw_fault(const std::vector<Fault>& possible, Dice& dice) {
  for (;;) {
    const auto defect = static_cast<Defect>(dice.between(1, std::to_underlying(Defect::one_way)));
    std::vector<Fault> choices;
    for (const auto& candidate : possible) {
      if (candidate.defect == defect) choices.push_back(candidate);
    }
    if (!choices.empty()) return choices[dice.below(choices.size())];
  }
}

/// Compares sets of faults with the true one.
class EquivalenceSearch {
 public:
  EquivalenceSearch(const Installation& site, const Faults& truth, const std::vector<Question>& questions)
      : site_(&site), is_involved_(site.hosts.size()) {
    const Physics actual(site, truth), healthy(site, {});
    for (const auto& question : questions) {
      results_.push_back({.question = question, .sight = result_of(actual, question)});
      if (results_.back().sight == result_of(healthy, question)) continue;
      involve(question);
      std::swap(results_[abnormal_++], results_.back());
    }
  }

  std::vector<Faults> run(const std::vector<Fault>& possible, const Faults& truth) {
    if (abnormal_ == 0) return {truth, Faults()};
    std::vector<Fault> candidates;
    for (const auto& candidate : possible) {
      if (is_involved_[candidate.host] &&
          (candidate.defect < Defect::path_cut || is_involved_[candidate.other]))
        candidates.push_back(candidate);
    }
    const auto pivot = results_.front().question;
    const auto normal = result_of(Physics(*site_, {}), pivot);
    std::vector<Faults> found{truth};
    for (const auto& first : candidates) {
      const bool is_true = first == truth.first || first == truth.second;
      if (!is_true && result_of(Physics(*site_, {first}), pivot) == normal) continue;
      if (matches({first})) {
        found.push_back({first});
      } else if (truth.second.defect != Defect::none) {
        for (const auto& second : candidates) {
          if (matches({first, second})) found.push_back({first, second});
        }
      }
    }
    return found;
  }

 private:
  struct Known {
    Question question;
    Sight sight;
  };

  static Sight result_of(const Physics& physics, const Question& question) {
    // A daemon that shared a result is running.
    if (!physics.is_up(question.from)) return {.reply = Reply::silent, .disk = Disk::hung};
    if (question.about == Question::About::own_disk) return {.disk = physics.disk(question.from)};
    if (question.about == Question::About::peer) return physics.ping(question.from, question.subject);
    auto sight = physics.probe(question.from, question.subject);
    if (!question.is_own) sight.skew = Skew::none;
    return sight;
  }

  void involve(const Question& question) {
    is_involved_[question.from] = true;
    if (question.about == Question::About::peer) is_involved_[question.subject] = true;
    if (question.about != Question::About::member) return;
    const auto& cluster = site_->clusters[site_->members[question.subject].cluster];
    for (Index i = 0; i < cluster.size; ++i) is_involved_[site_->members[cluster.first + i].host] = true;
  }

  /// Moves the result that differs to the front, because it will probably refute the next set too.
  bool matches(const Faults& faults) {
    const Physics physics(*site_, faults);
    Known* const results = results_.data();
    for (Index i = 0, count = results_.size(); i < count; ++i) {
      if (result_of(physics, results[i].question) == results[i].sight) continue;
      if (i > 0) std::rotate(results, results + i, results + i + 1);
      return false;
    }
    return true;
  }

  const Installation* site_;
  std::vector<Known> results_;
  Index abnormal_ = 0;
  std::vector<bool> is_involved_;  ///< by host
};

}  // namespace

std::string host_name(Index host) {
  return fmt::format("h{:03}", host);
}

const std::vector<std::vector<Index>>& mesh_peers(Index count) {
  static std::map<Index, std::vector<std::vector<Index>>> by_count;
  auto& peers = by_count[count];
  if (!peers.empty()) return peers;
  const auto nodes = mesh_nodes(count);
  for (const auto& node : nodes) peers.push_back(probes::plan_mesh(nodes, node.name).probed);
  return peers;
}

Installation make_installation(Layout layout, Index hosts, Dice& dice) {
  Installation site;
  for (Index host = 0; host < hosts; ++host) site.hosts.push_back(host_name(host));
  std::vector<Index> all_clusters(dice.between(1, 10));
  std::iota(all_clusters.begin(), all_clusters.end(), Index{0});
  while (site.clusters.size() < all_clusters.size()) add_cluster(site, hosts, dice);
  if (layout == Layout::single_daemon) {
    site.monitor = hosts;
    site.hosts.emplace_back();
    auto& daemon = site.daemons.emplace_back(Daemon{.host = site.monitor, .clusters = all_clusters});
    if (dice.percent(50)) return site;
    // It pings the hosts by ICMP, at most as many as a full mesh has.
    for (Index host = 0; host < std::min(hosts, probes::MeshOptions().full_up_to); ++host)
      daemon.peers.push_back(host);
    return site;
  }
  for (Index host = 0; host < hosts; ++host)
    site.daemons.push_back({.host = host, .peers = mesh_peers(hosts)[host]});
  // The daemons have the same targets, or each probes the clusters that have a member on its host.
  if (dice.percent(50)) {
    for (auto& daemon : site.daemons) daemon.clusters = all_clusters;
  } else {
    for (const auto& member : site.members) site.daemons[member.host].clusters.push_back(member.cluster);
  }
  return site;
}

std::vector<Fault> possible_faults(const Installation& site) {
  using enum Defect;
  const Traffic traffic(site);
  std::vector<Fault> out;
  std::set<Index> networked, servers;
  for (const auto& [first, other] : traffic.paths) {
    networked.insert({first, other});
    for (const auto defect : {path_cut, mtu, lossy_path, one_way}) out.push_back({defect, first, other});
    out.push_back({one_way, other, first});
  }
  for (const auto& [from, member] : traffic.ports) out.push_back({port_blocked, from, member});
  for (Index member = 0; member < site.members.size(); ++member) {
    servers.insert(site.members[member].host);
    for (const auto defect : {process_down, process_hung, peers_rejected})
      out.push_back({defect, site.members[member].host, member});
    if (member != site.clusters[site.members[member].cluster].first)
      out.push_back({replica_stuck, site.members[member].host, member});
  }
  for (const auto host : networked) {
    for (const auto defect : {host_cut, lossy_link}) out.push_back({defect, host});
    if (host != site.monitor) out.push_back({host_down, host});
  }
  for (const auto host : servers) {
    for (const auto defect : {disk_full, disk_hung, clock}) out.push_back({defect, host});
  }
  for (const auto& daemon : site.daemons) {
    if (daemon.clusters.empty()) continue;
    for (const auto defect : {resolver, account}) out.push_back({defect, daemon.host});
  }
  return out;
}

Faults draw_faults(const Installation& site, const std::vector<Fault>& possible, Dice& dice) {
  Faults faults{.first = draw_fault(possible, dice)};
  if (dice.percent(50)) return faults;
  for (;;) {
    faults.second = draw_fault(possible, dice);
    // Two wrong clocks can be a majority, and two dead hosts can leave no daemon.
    const bool is_excluded = faults.first.defect == faults.second.defect &&
                             (faults.first.defect == Defect::clock ||
                              (faults.first.defect == Defect::host_down && site.daemons.size() == 2));
    if (!is_excluded && resource_of(site, faults.first) != resource_of(site, faults.second)) return faults;
  }
}

std::string resource_of(const Installation& site, const Fault& fault) {
  using enum Defect;
  if (fault.defect == none) return "";
  const auto name = [&site](Index host) { return host == site.monitor ? "quorumwatch" : site.hosts[host]; };
  if (fault.defect >= path_cut) {
    const bool is_ordered = site.hosts[fault.host] < site.hosts[fault.other];
    return fmt::format("path {} {}", name(is_ordered ? fault.host : fault.other),
                       name(is_ordered ? fault.other : fault.host));
  }
  if (fault.defect == port_blocked)
    return fmt::format("port {} {}", name(fault.host), site.members[fault.other].name);
  if (fault.defect >= process_down) return "process " + site.members[fault.other].name;
  static constexpr std::array kTypes{"",     "host",  "host",     "host",   "disk",
                                     "disk", "clock", "resolver", "account"};
  return fmt::format("{} {}", kTypes.at(std::to_underlying(fault.defect)), name(fault.host));
}

std::string describe(const Installation& site, const Faults& faults) {
  static constexpr std::array kDefects{"",      "down",    "cut",   "lossy", "full",  "hung",
                                       "wrong", "silent",  "wrong", "down",  "hung",  "alone",
                                       "stuck", "blocked", "cut",   "MTU",   "lossy", "one-way"};
  std::string out;
  for (const auto& fault : {faults.first, faults.second}) {
    if (fault.defect == Defect::none) continue;
    out += fmt::format("[{}: {}]", resource_of(site, fault), kDefects.at(std::to_underlying(fault.defect)));
  }
  return out;
}

Physics::Physics(const Installation& site, const Faults& faults)
    : site_(&site), members_(site.members.data()), clusters_(site.clusters.data()), faults_(faults) {}

bool Physics::has(Defect defect, Index host, Index other) const {
  const auto& [first, second] = faults_;
  return (first.defect == defect && first.host == host && first.other == other) ||
         (second.defect == defect && second.host == host && second.other == other);
}

bool Physics::on_path(Defect defect, Index first, Index other) const {
  return first < other ? has(defect, first, other) : has(defect, other, first);
}

bool Physics::passes(Index from, Index to) const {
  if (!is_up(from) || !is_up(to)) return false;
  if (from == to) return true;
  if ((to != site_->monitor && has(Defect::host_cut, from)) ||
      (from != site_->monitor && has(Defect::host_cut, to)))
    return false;
  return !on_path(Defect::path_cut, from, to) && !has(Defect::one_way, from, to);
}

bool Physics::is_lossy(Index first, Index other) const {
  return first != other && (has(Defect::lossy_link, first) || has(Defect::lossy_link, other) ||
                            on_path(Defect::lossy_path, first, other));
}

Disk Physics::disk(Index host) const {
  if (has(Defect::disk_full, host)) return Disk::full;
  return has(Defect::disk_hung, host) ? Disk::hung : Disk::fine;
}

bool Physics::is_running(Index member) const {
  const Index host = members_[member].host;
  return is_up(host) && !has(Defect::process_down, host, member) &&
         (clusters_[members_[member].cluster].system != System::postgres || !has(Defect::disk_full, host));
}

bool Physics::hangs(Index member) const {
  const Index host = members_[member].host;
  return has(Defect::process_hung, host, member) ||
         (clusters_[members_[member].cluster].system == System::redis && has(Defect::disk_hung, host));
}

bool Physics::talks(Index first, Index other) const {
  const Index from = members_[first].host, to = members_[other].host;
  if (!is_running(first) || !is_running(other) || hangs(first) || hangs(other) || !connects(from, to))
    return false;
  if (has(Defect::peers_rejected, from, first) || has(Defect::peers_rejected, to, other)) return false;
  // A replica connects to its primary, whereas voters connect in both directions.
  const bool is_mutual = clusters_[members_[first].cluster].system == System::etcd;
  return !has(Defect::port_blocked, from, other) && !(is_mutual && has(Defect::port_blocked, to, first));
}

Reply Physics::reply(Index from, Index member) const {
  const Index host = members_[member].host;
  if (has(Defect::resolver, from)) return Reply::unresolved;
  if (!connects(from, host) || has(Defect::port_blocked, from, member)) return Reply::silent;
  if (!is_running(member)) return Reply::refused;
  if (hangs(member)) return Reply::hangs;
  if (has(Defect::account, from)) return Reply::rejected;
  return drops_large(from, host) ? Reply::hangs : Reply::normal;
}

Index Physics::count_contacts(Index member) const {
  const auto& cluster = clusters_[members_[member].cluster];
  Index count = 0;
  for (Index other = cluster.first; other < cluster.first + cluster.size; ++other) {
    if (other != member && talks(member, other)) ++count;
  }
  return count;
}

Index Physics::leader_of(const Cluster& cluster) const {
  if (cluster.system != System::etcd) return cluster.first;
  for (Index member = cluster.first; member < cluster.first + cluster.size; ++member) {
    if (2 * (count_contacts(member) + 1) > cluster.size) return member;
  }
  return kNobody;
}

Replication Physics::replication(Index member, Index leader) const {
  if (leader == kNobody || !talks(member, leader)) return Replication::lost;
  const Index from = members_[leader].host, to = members_[member].host;
  const auto& cluster = clusters_[members_[member].cluster];
  if (disk(from) != Disk::fine) return Replication::idle;
  const bool stalls = has(Defect::replica_stuck, to, member) || disk(to) != Disk::fine ||
                      drops_large(from, to) || (cluster.is_busy && is_lossy(from, to));
  return stalls ? Replication::stalled : Replication::flowing;
}

/// A wrong clock is identified only by a majority of three members that respond.
Skew Physics::skew(Index from, Index member) const {
  const Index host = members_[member].host;
  if (host == from || (!has(Defect::clock, from) && !has(Defect::clock, host))) return Skew::none;
  const auto& cluster = clusters_[members_[member].cluster];
  Index responding = 0;
  for (Index other = cluster.first; other < cluster.first + cluster.size; ++other) {
    if (reply(from, other) == Reply::normal) ++responding;
  }
  if (responding < 3) return Skew::none;
  return has(Defect::clock, from) ? Skew::of_daemon : Skew::of_member;
}

Sight Physics::probe(Index from, Index member) const {
  const auto& cluster = clusters_[members_[member].cluster];
  Sight sight{.reply = reply(from, member)};
  if (sight.reply != Reply::normal) {
    // A primary lists the replicas that are connected.
    if (cluster.system != System::etcd && member != cluster.first &&
        reply(from, cluster.first) == Reply::normal && talks(member, cluster.first))
      sight.replication = replication(member, cluster.first);
    return sight;
  }
  const Index leader = leader_of(cluster);
  if (leader != member) sight.replication = replication(member, leader);
  if (sight.replication != Replication::lost || cluster.system == System::redis) sight.leader = leader;
  sight.is_alone = cluster.system == System::etcd && count_contacts(member) == 0;
  if (cluster.system != System::postgres) sight.disk = disk(members_[member].host);
  sight.skew = skew(from, member);
  return sight;
}

Sight Physics::ping(Index from, Index to) const {
  const bool has_reflector = site_->monitor == kNobody;
  if (!connects(from, to)) {
    const bool is_pinged =
        has_reflector && passes(to, from) && std::ranges::count(site_->daemons[to].peers, from) > 0;
    return {.reply = is_pinged ? Reply::one_way : Reply::silent};
  }
  if (is_lossy(from, to)) return {.reply = Reply::lossy};
  return {.loses_large_packets = has_reflector && drops_large(from, to)};
}

std::vector<Faults> equivalent_faults(const Installation& site, const std::vector<Fault>& possible,
                                      const Faults& truth, const std::vector<Question>& questions) {
  return EquivalenceSearch(site, truth, questions).run(possible, truth);
}

}  // namespace qw::installation
