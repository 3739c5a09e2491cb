#include "daemon/app/stopped_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/managed_services.hpp"

namespace qw {
namespace {

constexpr std::size_t kMaxUnplacedShown = 10;

/// Equal for members that would not normally share a machine: the port. Labs on loopback use any port.
std::string_view server_kind(std::string_view member) {
  const auto host = host_of(member);
  if (is_loopback_name(std::string(host))) return "loopback";
  return member.substr(member.rfind(host) + host.size());
}

/// An entry of `hosts` may lack an address.
bool is_lab_host(const Machine& machine) {
  return !machine.is_named && !machine.aliases.contains("localhost") &&
         std::ranges::any_of(machine.aliases, is_lab_address);
}

bool has_short_form_of(const Machine& machine, const Machine& other) {
  return std::ranges::any_of(machine.aliases, [&other](const std::string& name) {
    return std::ranges::any_of(other.aliases, std::bind_front(is_short_form, name));
  });
}

}  // namespace

StoppedHosts::StoppedHosts(const HostEvidence& evidence, std::span<const std::string> requested,
                           const RisksByTarget& clusters, HostSet others)
    : aliases_(evidence), clusters_(&clusters), known_(std::move(others)) {
  for (const auto& [id, cluster] : clusters) {
    if (!cluster) continue;
    for (const auto& [member, host] : cluster->hosts) with_members_.insert(host);
  }
  known_.insert(with_members_.begin(), with_members_.end());
  for (const auto& [address, name] : evidence.configured) known_.insert(name);
  known_.erase("");
  for (const auto& host : known_) machines_.emplace(host, aliases_.identify(host));
  request(requested);
}

void StoppedHosts::request(std::span<const std::string> requested) {
  requested_.clear();
  stopped_.clear();
  for (const auto& name : requested) {
    auto& entry = requested_[name];
    entry.machine = aliases_.identify_requested(name, known_);
    for (const auto& [host, machine] : machines_) {
      if (share_a_name(machine.aliases, entry.machine.aliases)) entry.hosts.insert(host);
    }
    stopped_.insert(entry.hosts.begin(), entry.hosts.end());
    entry.is_machine_name = entry.machine.is_named || (!is_ip_address(name) && !is_loopback_name(name) &&
                                                       !share_a_name(entry.hosts, with_members_));
    // An entry of `hosts` may lack an address, so there the other members need entries too.
    for (const auto& [id, cluster] : *clusters_) {
      if (cluster && !entry.machine.is_named) add_siblings(*cluster, entry);
    }
  }
}

void StoppedHosts::add_siblings(const Risks& cluster, Requested& into) const {
  std::set<std::string_view> kinds;
  for (const auto& [member, host] : cluster.hosts) {
    if (into.hosts.contains(host)) kinds.insert(server_kind(member));
  }
  for (const auto& [member, host] : cluster.hosts) {
    if (host.empty() || !kinds.contains(server_kind(member))) continue;
    const auto& aliases = machines_.at(host).aliases;
    into.siblings.insert(aliases.begin(), aliases.end());
  }
}

bool StoppedHosts::is_known(const std::string& requested) const {
  const auto& entry = requested_.at(requested);
  return !entry.hosts.empty() || entry.machine.is_complete;
}

bool StoppedHosts::is_other_machine(const Requested& requested, const std::string& host,
                                    const Machine& machine) {
  const auto& stopped = requested.machine;
  if (share_a_name(machine.aliases, requested.siblings)) return true;
  if (requested.is_machine_name && machine.is_named && !has_short_form_of(machine, stopped) &&
      !has_short_form_of(stopped, machine))
    return true;

  const auto has = [](const Machine& subject, auto kind) {
    return std::ranges::any_of(subject.aliases, kind);
  };
  // A machine has more loopback addresses than it lists.
  if (has(machine, is_loopback_name) && has(stopped, is_loopback_name))
    return is_lab_host(machine) && is_lab_host(stopped);
  const bool is_complete = stopped.is_complete || machine.is_complete || is_loopback_name(host);
  return is_complete && has(machine, is_ip_address) && has(stopped, is_ip_address);
}

void StoppedHosts::add_unplaced(const Risks& cluster, std::map<std::string, std::string>& into) const {
  if (cluster.managed) return;
  for (const auto& [member, host] : cluster.hosts) {
    // predict_stop() allows for members without a host. The API server's Service belongs to no machine.
    if (host.empty() || stopped_.contains(host) || is_managed_endpoint(member) ||
        host.starts_with("kubernetes.default."))
      continue;
    for (const auto& [name, requested] : requested_) {
      if (!is_other_machine(requested, host, machines_.at(host))) into.emplace(member, host);
    }
  }
}

std::string StoppedHosts::describe_unplaced(const std::map<std::string, std::string>& members) const {
  HostSet names, lines;
  const auto add_line = [&lines](const std::string& host) {
    lines.insert(fmt::format("`MACHINE: [\"{}\"]`", host));
  };
  for (const auto& [member, host] : members) {
    names.insert(member);
    if (!machines_.at(host).is_named) add_line(host);
  }
  for (const auto& [name, requested] : requested_) {
    if (!requested.is_machine_name || lines.empty()) add_line(name);
  }
  return fmt::format(
      "cannot rule out that this host runs {}; run `ok-to-stop localhost` on the host itself, or add to "
      "`hosts`, with each machine's name: {}",
      name_some(names, kMaxUnplacedShown), name_some(lines, kMaxUnplacedShown));
}

std::optional<StopOutcome> StoppedHosts::predict(const Risks& cluster, const RisksByTarget& stores,
                                                 std::span<const std::string> accepted,
                                                 const WaiversByTarget& of_stores) const {
  auto outcome = predict_stop(cluster, stopped_, stores, accepted, of_stores);
  if (outcome && outcome->answer == StopAnswer::no) return outcome;
  std::map<std::string, std::string> unplaced;
  add_unplaced(cluster, unplaced);
  for (const auto& [id, store] : stores) add_unplaced(*store, unplaced);
  if (unplaced.empty()) return outcome;
  if (std::ranges::count(accepted, "") == 0)
    return StopOutcome{
        .answer = StopAnswer::unknown, .reason = describe_unplaced(unplaced), .permanent = true};

  auto out = outcome.value_or(StopOutcome());
  out.accepted = true;
  out.reason += std::string(outcome ? "; " : "") + "accepted: the hosts of some members are unknown";
  return out;
}

}  // namespace qw
