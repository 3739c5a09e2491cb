#pragma once
#include <algorithm>
#include <optional>
#include <string>

#include "tests/simulator/scenario.hpp"

namespace qw::sim {

/// The source of a demoted primary.
inline constexpr std::string_view kUnknownServer = "192.0.2.1:1";

/// The hosts, their links and the active faults at one time.
class Environment {
 public:
  explicit Environment(const Scenario& scenario) : scenario_(&scenario) {}

  void set_time(int now) {
    now_ = now;
    active_.clear();
    for (const auto& fault : scenario_->faults) {
      if (fault.is_active(now)) active_.push_back(&fault);
    }
  }
  int now() const { return now_; }
  const Scenario& scenario() const { return *scenario_; }

  const Fault* find(FaultKind kind, Index subject, std::optional<Index> part = std::nullopt) const {
    const auto found = std::ranges::find_if(active_, [&](const Fault* fault) {
      return fault->kind == kind && fault->subject == subject && part.value_or(fault->part) == fault->part;
    });
    return found == active_.end() ? nullptr : *found;
  }
  bool has(FaultKind kind, Index subject, std::optional<Index> part = std::nullopt) const {
    return find(kind, subject, part) != nullptr;
  }

  bool has_power(Index host) const { return !has(FaultKind::power_loss, host); }
  /// Whether the host is connected to the clients and to Alertmanager.
  bool is_online(Index host) const { return has_power(host) && !has(FaultKind::unplugged, host); }
  bool are_linked(Index a, Index b) const {
    if (a == b) return has_power(a);
    const bool is_apart =
        std::max(a, b) < kServerHosts && has(FaultKind::partitioned, a) != has(FaultKind::partitioned, b);
    return is_online(a) && is_online(b) && !is_apart;
  }
  bool daemon_reaches(Index daemon, Index host) const {
    const auto own = scenario_->daemons[daemon];
    return are_linked(own, host) && (own == host || !has(FaultKind::daemon_cut_off, daemon));
  }

  struct Path {
    int loss = 0;   ///< percent
    int delay = 0;  ///< ms, for a round trip
  };
  Path path(Index a, Index b) const {
    using enum FaultKind;
    Path out;
    for (const auto* fault : active_) {
      if (!fault->is_of_network() || !crosses(*fault, a, b)) continue;
      auto& value = fault->kind == link_loss || fault->kind == path_loss || fault->kind == site_loss
                        ? out.loss
                        : out.delay;
      value = std::max(value, fault->amount);
    }
    return out;
  }

  /// How far the host's clock is ahead, in ms.
  int clock_offset(Index host) const {
    constexpr int kDrift = 4;  // ms per second
    const auto* const step = find(FaultKind::clock_step, host);
    const auto* const drift = find(FaultKind::clock_drift, host);
    return (step == nullptr ? 0 : step->amount) +
           (drift == nullptr ? 0 : std::min(drift->amount, kDrift * (now_ - drift->at)));
  }
  bool has_clock_faults() const {
    return std::ranges::any_of(scenario_->faults, [](const Fault& fault) {
      return fault.kind == FaultKind::clock_step || fault.kind == FaultKind::clock_drift;
    });
  }

  static std::string address_of(Index host) { return "10.0.0." + std::to_string(host + 1); }
  /// Members that share a host, like clusters that do, differ by their ports.
  static std::string endpoint_of(const Scenario& scenario, Index cluster, Index member, Index port) {
    const auto& hosts = scenario.clusters[cluster].hosts;
    for (Index earlier = 0; earlier < member; ++earlier) port += hosts[earlier] == hosts[member] ? 100U : 0U;
    return address_of(hosts[member]) + ":" + std::to_string(port + (10 * cluster));
  }

 private:
  static bool crosses(const Fault& fault, Index a, Index b) {
    if (fault.kind >= FaultKind::site_loss) return a % 2 != b % 2;
    const bool is_path = fault.kind >= FaultKind::path_loss;
    return (a == fault.subject && (!is_path || b == fault.part)) ||
           (b == fault.subject && (!is_path || a == fault.part));
  }

  const Scenario* scenario_;
  int now_ = 0;
  std::vector<const Fault*> active_;
};

}  // namespace qw::sim
