#include "probes/network/nodes/derived_peers.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/mesh_hosts.hpp"
#include "daemon/core/model/tuning.hpp"
#include "probes/network/nodes/mesh.hpp"

namespace qw::probes {
namespace {

void add_member_hosts(const Round& round, std::set<std::string_view>& into) {
  const auto& facts = *round.facts;
  // A Pod's name resolves only for its own target.
  if (facts.traits.managed_service || !facts.traits.pods.empty()) return;
  for (const auto& fact : facts.responded) into.insert(mesh_host_of(round.target.system, fact.member));
  for (const auto& fact : facts.unanswered) into.insert(mesh_host_of(round.target.system, fact.member));
}

}  // namespace

std::vector<PeerEntry> hosts_of_targets(std::span<const RoundPtr> rounds,
                                        std::span<const PeerEntry> configured) {
  std::set<std::string_view> hosts;
  for (const auto& entry : configured) hosts.insert(entry.host);
  const Tuning* tuning = nullptr;
  for (const auto& round : rounds) {
    add_member_hosts(*round, hosts);
    if (round->tuning) tuning = round->tuning.get();
  }
  hosts.erase("");

  std::vector<PeerEntry> out;
  std::set<std::string_view> machines;
  for (const auto host : hosts) {
    if (out.size() < kMaxMeshNodes && machines.insert(machine_of(tuning, host)).second)
      out.push_back({.host = std::string(host)});
  }
  return out;
}

std::vector<std::string> DerivedPeers::leave_out_unknown(Facts& facts, std::span<const Peer> peers) {
  const auto before = std::exchange(replied_, {});
  for (const auto& peer : peers) {
    if (before.contains(peer.name) || std::ranges::count(facts.responded, peer.name, &Responded::member) > 0)
      replied_.insert(peer.name);
  }
  const auto is_unknown = [this](const auto& fact) { return !replied_.contains(fact.member); };
  std::erase_if(facts.trains, is_unknown);
  std::erase_if(facts.unanswered, is_unknown);
  std::vector<std::string> unknown;
  for (const auto& peer : peers) {
    if (!replied_.contains(peer.name)) unknown.push_back(peer.name);
  }
  return unknown;
}

}  // namespace qw::probes
