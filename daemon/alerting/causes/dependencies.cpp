#include "daemon/alerting/causes/dependencies.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace qw::causes {
namespace {

using Type = Resource::Type;
using Mode = Resource::Mode;

/// From here on, probes and heartbeats time out. On a better path, a timeout has some other cause.
constexpr double kSevereLoss = 0.2;
constexpr double kSevereRttSeconds = 0.4;
/// A server that works for this long beside a full or hung file system probably does not use it.
constexpr Nanoseconds kFileSystemHarmsWithin = std::chrono::minutes(5);

bool is_remote(const Observation& observation) {
  return !observation.host.empty() && observation.observer != observation.host;
}

bool is_disk_evidence(const Observation& observation) {
  return observation.outcome == Outcome::disk_full || observation.outcome == Outcome::disk_stalled ||
         observation.outcome == Outcome::disk_failed;
}

bool is_degraded(const Observation& observation) {
  return observation.outcome == Outcome::lossy || observation.outcome == Outcome::slow;
}

/// Whether the member's host replied to the daemon.
bool has_reply(const Observation& observation) {
  if (observation.step == Step::resolve || observation.step == Step::clock || observation.step == Step::write)
    return false;
  return !observation.failed() || is_degraded(observation) || observation.step == Step::large_echo;
}

Resource large_path_of(const Observation& observation) {
  const auto [first, second] = std::minmax<std::string_view>({observation.observer, observation.host});
  return {.type = Type::path, .first = first, .second = second, .mode = Mode::large};
}

/// A disk that no server or daemon has reported.
Resource presumed_disk(std::string_view host) {
  return {.type = Type::disk, .first = host, .mode = Mode::some};
}

/// The member, and for an observer on another host also a firewall in front of the member.
void add_process(const Observation& observation, std::vector<Resource>& out) {
  out.push_back({.type = Type::process, .first = observation.member});
  if (is_remote(observation))
    out.push_back({.type = Type::process, .first = observation.member, .mode = Mode::remote});
}

bool hangs(const Observation& observation) {
  return observation.step == Step::request && observation.outcome == Outcome::timed_out;
}

}  // namespace

std::string describe(const Resource& resource) {
  static constexpr std::array<std::string_view, 11> kTypes{"resolver", "account", "monitor", "host",
                                                           "link",     "path",    "port",    "disk",
                                                           "clock",    "process", "peering"};
  std::string out(kTypes.at(std::to_underlying(resource.type)));
  const bool has_two_ends = resource.type == Type::path || resource.type == Type::port;
  if (has_two_ends && resource.first.empty()) out += " quorumwatch";
  for (const auto part : {resource.first, resource.second}) {
    if (!part.empty()) out.append(" ").append(part);
  }
  return out;
}

Dependencies::Dependencies(std::span<const Observation* const> observations, const Site& site)
    : site_(&site) {
  std::vector<Resource> found;
  for (const auto* observation : observations) {
    const bool is_exchange = observation->step == Step::replicate || observation->step == Step::heartbeat;
    if (is_exchange && !observation->failed() && !observation->member.empty()) {
      for (const auto* member : {&observation->reporter, &observation->member})
        last_replicated_[*member] = std::max(last_replicated_[*member], observation->at);
    }
    for (const auto& resource : proven_by(*observation)) {
      if (resource.type != Type::host) continue;
      auto& last = last_alive_.try_emplace(resource.first, observation->at).first->second;
      last = std::max(last, observation->at);
    }
    if (is_disk_evidence(*observation)) {
      auto& until = disk_explains_until_[observation->host];
      const bool is_by_server = !observation->member.empty();
      until = std::max(until, is_by_server ? SteadyTime::max() : observation->since + kFileSystemHarmsWithin);
    }
    const bool drops_large = observation->step == Step::large_echo && observation->failed();
    if (!drops_large && !is_degraded(*observation)) continue;
    found.clear();
    add_network(*observation, drops_large ? Mode::large : Mode::some, found);
    measured_.insert(found.begin(), found.end());
    if (drops_large ||
        observation->value >= (observation->outcome == Outcome::lossy ? kSevereLoss : kSevereRttSeconds))
      evident_.insert(found.begin(), found.end());
  }
  find_shared_stalls(observations);
}

bool Dependencies::still_replicates(const Observation& failure) const {
  const auto last = last_replicated_.find(failure.member);
  return !site_->single_round && last != last_replicated_.end() && last->second > failure.since;
}

void Dependencies::find_shared_stalls(std::span<const Observation* const> observations) {
  std::map<std::string_view, SteadyTime> last_applied;  // by host
  for (const auto* observation : observations) {
    if (observation->step == Step::replicate && !observation->failed())
      last_applied[observation->observer] = std::max(last_applied[observation->observer], observation->at);
    // The handshake has only small packets, so a server that hangs only for one host may lose the large ones.
    if (hangs(*observation) && is_remote(*observation) && still_replicates(*observation))
      stalling_.insert(large_path_of(*observation));
  }
  std::map<std::string_view, std::pair<std::string_view, std::string_view>> first_target;  // by host
  for (const auto* observation : observations) {
    const bool stalls = observation->step == Step::replicate && observation->outcome == Outcome::stalled;
    if (!stalls && (!hangs(*observation) || still_replicates(*observation) ||
                    stalling_.contains(large_path_of(*observation))))
      continue;
    const std::pair<std::string_view, std::string_view> target(observation->system, observation->target);
    const auto known =
        first_target.try_emplace(stalls ? observation->observer : observation->host, target).first;
    // A replica on the same host that still applies data speaks against its disk.
    const auto applied = last_applied.find(known->first);
    if (known->second != target && (applied == last_applied.end() || applied->second <= observation->since))
      stalling_.insert(presumed_disk(known->first));
  }
}

bool Dependencies::is_running(std::string_view host, SteadyTime since) const {
  const auto last = last_alive_.find(host);
  return site_->is_own(host) || (last != last_alive_.end() && (site_->single_round || last->second >= since));
}

void Dependencies::add_network(const Observation& observation, Mode mode, std::vector<Resource>& out) const {
  if (!is_remote(observation)) return;
  const auto [first, second] = std::minmax<std::string_view>({observation.observer, observation.host});
  out.push_back({.type = Type::path, .first = first, .second = second, .mode = mode});
  const bool is_measured = mode == Mode::large || mode == Mode::some;
  if (!is_measured && (!site_->cluster_hosts.contains(first) || !site_->cluster_hosts.contains(second)))
    return;
  out.push_back({.type = Type::link, .first = first, .mode = mode});
  out.push_back({.type = Type::link, .first = second, .mode = mode});
}

void Dependencies::add_cut_suspects(const Observation& failure, std::vector<Resource>& out) const {
  if (!is_remote(failure)) return;
  if (!site_->is_own(failure.host)) out.push_back({.type = Type::host, .first = failure.host});
  if (site_->is_own(failure.observer)) out.push_back({.type = Type::monitor});
  std::vector<Resource> network;
  add_network(failure, Mode::all, network);
  if (!failure.reporter.empty()) {
    add_network(failure, Mode::cluster, network);
    add_network(failure, Mode::data, network);
  }
  // Otherwise the survivor of several dead hosts would be the smallest explanation.
  if (!is_running(failure.host, failure.since))
    std::erase_if(network, [](const Resource& resource) { return resource.type == Type::link; });
  out.insert(out.end(), network.begin(), network.end());
}

void Dependencies::add_if_evident(std::vector<Resource> resources, std::vector<Resource>& out) const {
  std::erase_if(resources, [this](const Resource& resource) { return !evident_.contains(resource); });
  out.insert(out.end(), resources.begin(), resources.end());
}

void Dependencies::add_disk(std::string_view host, const Observation& failure,
                            std::vector<Resource>& out) const {
  const auto until = disk_explains_until_.find(host);
  if (until != disk_explains_until_.end() && failure.since <= until->second)
    out.push_back({.type = Type::disk, .first = host});
}

std::vector<Resource> Dependencies::degraded_network(const Observation& failure) const {
  std::vector<Resource> out;
  add_network(failure, Mode::some, out);
  if (failure.step != Step::connect && failure.step != Step::echo) add_network(failure, Mode::large, out);
  return out;
}

std::vector<Resource> Dependencies::suspects_of_probe(const Observation& failure) const {
  std::vector<Resource> out;
  const bool is_refused = failure.outcome == Outcome::refused;
  const bool is_filtered = failure.step == Step::connect && !is_refused && still_replicates(failure);
  if (failure.outcome != Outcome::one_way && !is_filtered) add_process(failure, out);
  if (is_remote(failure))
    out.push_back({.type = Type::port, .first = failure.observer, .second = failure.member});
  if (!is_refused) add_if_evident(degraded_network(failure), out);
  for (const auto& shared : {large_path_of(failure), presumed_disk(failure.host)}) {
    if (hangs(failure) && stalling_.contains(shared)) out.push_back(shared);
  }
  // The disk can stop a server or make it hang, but the kernel still accepts connections and replies to
  // packets.
  if (failure.step != Step::echo && (is_refused || failure.step != Step::connect))
    add_disk(failure.host, failure, out);
  if (is_refused) {
    // The refusal itself proves that the host is running, unless the host is shutting down or booting.
    out.push_back({.type = Type::host, .first = failure.host});
  } else if (failure.step != Step::request) {
    add_cut_suspects(failure, out);
  }
  return out;
}

std::vector<Resource> Dependencies::suspects_of_report(const Observation& failure) const {
  std::vector<Resource> out{{.type = Type::peering, .first = failure.reporter},
                            {.type = Type::peering, .first = failure.member}};
  add_process(failure, out);
  // Either member may have opened the connection.
  out.push_back({.type = Type::port, .first = failure.observer, .second = failure.member});
  out.push_back({.type = Type::port, .first = failure.host, .second = failure.reporter});
  add_cut_suspects(failure, out);
  // Replication suffers from less loss than a probe does. Loss that no mesh measures can stall it too.
  for (const auto& resource : degraded_network(failure)) {
    const bool may_stall = resource.mode == Mode::some && failure.outcome == Outcome::stalled;
    if (may_stall || measured_.contains(resource)) out.push_back(resource);
  }
  add_disk(failure.observer, failure, out);
  add_disk(failure.host, failure, out);
  if (failure.outcome == Outcome::stalled) {
    out.push_back(presumed_disk(failure.observer));
    // Heartbeats do not show that a replica applies what it receives.
    out.push_back({.type = Type::peering, .first = failure.reporter, .mode = Mode::data});
  } else if (stalling_.contains(presumed_disk(failure.host))) {
    out.push_back(presumed_disk(failure.host));
  }
  return out;
}

std::vector<Resource> Dependencies::suspects_of(const Observation& failure) const {
  std::vector<Resource> out;
  if (!failure.reporter.empty()) return suspects_of_report(failure);
  switch (failure.step) {
    case Step::resolve:
      if (failure.outcome == Outcome::timed_out) return {{.type = Type::resolver}, {.type = Type::monitor}};
      // Kubernetes removes the name of a Pod that is gone.
      out.push_back({.type = Type::process, .first = failure.member});
      if (failure.outcome == Outcome::no_route) out.push_back({.type = Type::host, .first = failure.host});
      break;
    case Step::login:
      return {{.type = Type::account}};
    case Step::clock:
      return {{.type = Type::clock, .first = failure.host}};
    case Step::write:
      // A full file system that no member uses is no fault of a cluster.
      if (!failure.member.empty()) add_disk(failure.host, failure, out);
      break;
    case Step::large_echo:
      add_network(failure, Mode::large, out);
      break;
    case Step::echo:
      if (!is_degraded(failure)) return suspects_of_probe(failure);
      add_network(failure, Mode::some, out);
      break;
    case Step::connect:
    case Step::request:
    case Step::probe:
      return suspects_of_probe(failure);
    case Step::replicate:
    case Step::heartbeat:
    case Step::lead:
      break;
  }
  return out;
}

void Dependencies::add_proven_by_probe(const Observation& observation, std::vector<Resource>& out) const {
  if (has_reply(observation) || observation.outcome == Outcome::one_way)
    out.push_back({.type = Type::host, .first = observation.host});
  if (!has_reply(observation)) return;
  add_network(observation, Mode::all, out);
  if (is_remote(observation) && site_->is_own(observation.observer)) out.push_back({.type = Type::monitor});
  if (observation.failed() || observation.step == Step::connect) return;
  add_process(observation, out);
  if (observation.step == Step::echo) add_network(observation, Mode::some, out);
  if (observation.step == Step::large_echo) add_network(observation, Mode::large, out);
}

void Dependencies::add_proven_by_report(const Observation& observation, std::vector<Resource>& out) const {
  if (observation.failed()) return;
  out.push_back({.type = Type::host, .first = observation.observer});
  out.push_back({.type = Type::peering, .first = observation.reporter});
  // A member on the daemon's host says nothing about `monitor`: it may use another network, or be exempt from
  // a firewall.
  if (observation.member.empty()) {
    out.push_back({.type = Type::link, .first = observation.observer, .mode = Mode::all});
    out.push_back({.type = Type::link, .first = observation.observer, .mode = Mode::cluster});
    return;
  }
  out.push_back({.type = Type::host, .first = observation.host});
  out.push_back({.type = Type::peering, .first = observation.member});
  add_network(observation, Mode::all, out);
  add_network(observation, Mode::cluster, out);
  if (observation.step == Step::replicate) add_network(observation, Mode::data, out);
}

std::vector<Resource> Dependencies::proven_by(const Observation& observation) const {
  std::vector<Resource> out;
  if (!observation.origin.empty()) out.push_back({.type = Type::host, .first = observation.origin});
  if (observation.reporter.empty()) {
    add_proven_by_probe(observation, out);
  } else {
    add_proven_by_report(observation, out);
  }
  return out;
}

}  // namespace qw::causes
