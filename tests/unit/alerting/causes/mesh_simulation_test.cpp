// Simulates the sharing of observations in meshes of up to 500 daemons. A round takes 5 s, and an
// observation travels one hop in each round, which is the slowest case.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "tests/unit/alerting/causes/simulated_daemon.hpp"

namespace qw::installation {
namespace {

constexpr Nanoseconds kMeshRound = std::chrono::seconds(5);

/// The real selection takes 15 s for 500 nodes without optimisation. It is a union of 10 rings too.
std::vector<std::vector<Index>> random_rings(Index hosts, Dice& dice) {
  std::vector<std::vector<Index>> peers(hosts);
  std::vector<Index> ring(hosts);
  std::iota(ring.begin(), ring.end(), Index{0});
  for (int count = 0; count < 10; ++count) {
    dice.shuffle(ring);
    for (Index i = 0; i < hosts; ++i) {
      const Index next = ring[(i + 1) % hosts];
      if (std::ranges::count(peers[ring[i]], next) == 0) peers[ring[i]].push_back(next);
    }
  }
  return peers;
}

Installation mesh_installation(const std::vector<std::vector<Index>>& peers) {
  Installation site;
  for (Index host = 0; host < peers.size(); ++host) {
    site.hosts.push_back(host_name(host));
    site.daemons.push_back({.host = host, .peers = peers[host]});
  }
  return site;
}

/// Computes only the rounds of daemons that the requested results depend on.
class SimulatedMesh {
 public:
  struct Result {
    Observations served;
    std::size_t bytes = 0, processed = 0;
    std::vector<std::string> suspects = {};  ///< of all causes
  };

  /// The daemons confirm the fault in round 0.
  SimulatedMesh(const Installation& site, const Fault& fault)
      : site_(&site), physics_(site, {fault}), hops_(site.hosts.size(), kNobody) {
    for (const auto& daemon : site.daemons) {
      const auto fails = [&](Index peer) { return physics_.ping(daemon.host, peer) != Sight(); };
      if (physics_.is_up(daemon.host) && std::ranges::any_of(daemon.peers, fails)) hops_[daemon.host] = 0;
    }
    for (Index hops = 1; std::ranges::count(hops_, hops - 1) > 0; ++hops) {
      for (const auto& daemon : site.daemons) {
        const auto informs = [&](Index peer) {
          return hops_[peer] == hops - 1 && fetches(daemon.host, peer);
        };
        if (hops_[daemon.host] == kNobody && std::ranges::any_of(daemon.peers, informs))
          hops_[daemon.host] = hops;
      }
    }
  }

  /// The running daemons, beginning with those that are most hops away from a witness of the fault.
  std::vector<Index> farthest_first() const {
    std::vector<Index> out;
    for (Index host = 0; host < hops_.size(); ++host) {
      if (physics_.is_up(host)) out.push_back(host);
    }
    std::ranges::sort(out, std::greater(), [this](Index host) { return std::pair(hops_[host], host); });
    return out;
  }
  Index hops(Index host) const { return hops_[host]; }

  const Result& result(Index host, Index round) {
    // Until a failure can have arrived, a daemon serves only its own results, whatever it has fetched.
    if (round < hops_[host] && round > 0 && !is_deep_run()) return result(host, 0);
    if (const auto known = results_.find({host, round}); known != results_.end()) return known->second;
    Observations fetched;
    if (round > 0) {
      result(host, round - 1);
      for (const auto peer : site_->daemons[host].peers) {
        if (!fetches(host, peer)) continue;
        const auto& served = result(peer, round - 1).served;
        fetched.insert(fetched.end(), served.begin(), served.end());
      }
    }
    return results_[{host, round}] = run_round(host, round, std::move(fetched));
  }

 private:
  bool fetches(Index host, Index peer) const { return physics_.connects(host, peer); }

  Result run_round(Index host, Index round, Observations fetched) {
    auto& daemon = daemons_.try_emplace(host, *site_, site_->daemons[host], physics_, dice_, 0).first->second;
    daemon.advance(kSimulatedStart + kMeshRound * static_cast<std::int64_t>(round) - daemon.now());
    daemon.receive(std::move(fetched));
    const auto text = daemon.serve();
    const auto observations = daemon.observations();
    Result out{.served = parse_served(text, site_->hosts[host], daemon.now()),
               .bytes = text.size(),
               .processed = observations.size()};
    for (const auto& finding : causes::diagnose(observations, daemon.site(), {}))
      out.suspects.insert(out.suspects.end(), finding.cause.suspects.begin(), finding.cause.suspects.end());
    return out;
  }

  const Installation* site_;
  Physics physics_;
  Dice dice_{1};
  std::vector<Index> hops_;  ///< by host
  std::map<Index, SimulatedDaemon> daemons_;
  std::map<std::pair<Index, Index>, Result> results_;  ///< by host and round
};

struct MeshLoad {
  std::size_t bytes = 0, processed = 0;  ///< the most of any daemon in any round
  Index named_in = 0;                    ///< from this round on, all daemons name the fault
};

MeshLoad simulate_mesh(const Installation& site, const Fault& fault, Index rounds, Index daemons) {
  SimulatedMesh mesh(site, fault);
  auto checked = mesh.farthest_first();
  checked.resize(std::min(checked.size(), daemons));
  const auto faulty = resource_of(site, fault);
  MeshLoad load;
  for (Index round = 0; round <= rounds; ++round) {
    for (const auto host : checked) {
      const auto& result = mesh.result(host, round);
      load.bytes = std::max(load.bytes, result.bytes);
      load.processed = std::max(load.processed, result.processed);
      const bool is_named = std::ranges::count(result.suspects, faulty) > 0;
      EXPECT_TRUE(is_named || result.suspects.empty())
          << site.hosts[host] << " blames " << result.suspects.front() << " in round " << round;
      if (!is_named && !faulty.empty()) load.named_in = round + 1;
    }
  }
  fmt::print("{} daemons {}: at most {} bytes served and {} observations processed; named in round {}\n",
             site.hosts.size(), describe(site, {fault}), load.bytes, load.processed, load.named_in);
  // The same limits apply at every size.
  EXPECT_LE(load.bytes, 4000U);
  EXPECT_LE(load.processed, 350U);
  return load;
}

Fault first_path_cut(const Installation& site) {
  return {.defect = Defect::path_cut, .host = 0, .other = site.daemons[0].peers.front()};
}

class MeshOfDaemons : public testing::TestWithParam<Index> {
 protected:
  MeshOfDaemons() {
    Dice dice(1);
    const Index hosts = GetParam();
    site_ = mesh_installation(hosts > 100 && !is_deep_run() ? random_rings(hosts, dice) : mesh_peers(hosts));
  }

  /// QW_DEEP=1 checks every daemon, until the first observations have expired.
  MeshLoad simulate(const Fault& fault, Index rounds) const {
    if (is_deep_run()) return simulate_mesh(site_, fault, 12, site_.hosts.size());
    return simulate_mesh(site_, fault, rounds, GetParam() > 10 ? 1 : 10);
  }

  Installation site_;
};

TEST_P(MeshOfDaemons, ShareLittleAndLocateACutPath) {
  const auto load = simulate(first_path_cut(site_), 5);
  EXPECT_LE(load.named_in, 5U);
}

TEST_P(MeshOfDaemons, ShareLittleAndLocateADeadHost) {
  const auto load = simulate({.defect = Defect::host_down, .host = 0}, 4);
  EXPECT_LE(load.named_in, 4U);
}

INSTANTIATE_TEST_SUITE_P(, MeshOfDaemons, testing::Values(10, 100, 500), testing::PrintToStringParamName());

}  // namespace
}  // namespace qw::installation
