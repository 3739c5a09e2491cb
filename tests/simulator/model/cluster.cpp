#include "tests/simulator/model/cluster.hpp"

#include <fmt/format.h>

#include "daemon/history/replay/families.hpp"

namespace qw::sim {

std::unique_ptr<Cluster> make_cluster(const Environment& environment, Index number) {
  const auto system = environment.scenario().clusters[number].system;
  return system == System::etcd || system == System::kafka ? make_raft_cluster(environment, number)
                                                           : make_primary_cluster(environment, number);
}

TargetId Cluster::id() const {
  return {.system = std::string(name_of(plan().system)), .name = fmt::format("c{}", number_)};
}

std::string Cluster::address(Index member, Index port) const {
  return fmt::format("{}:{}", Environment::address_of(host(member)), port + (10 * number_));
}

bool Cluster::is_restarting(Index member, int at) const {
  constexpr int kFirst = 5, kSpacing = 45, kDowntime = 8;
  const auto* const restart = env().find(FaultKind::rolling_restart, number_);
  const int since =
      restart == nullptr ? -1 : at - restart->at - kFirst - (static_cast<int>(member) * kSpacing);
  return since >= 0 && since < kDowntime;
}

Cluster::Process Cluster::process(Index member) const {
  if (!env().has_power(host(member)) || has(FaultKind::crash, member) || is_restarting(member, now()))
    return Process::stopped;
  return has(FaultKind::hang, member) ? Process::hanging : Process::running;
}

std::optional<Error> Cluster::probe_error(Index daemon, Index member, Process state) const {
  if (!env().daemon_reaches(daemon, host(member)))
    return Error(ErrorKind::timeout, "connection timed out").at(ErrorStep::connect);
  if (state == Process::stopped || has(FaultKind::port_closed, member))
    return Error(ErrorKind::refused, "connection refused", "ECONNREFUSED").at(ErrorStep::connect);
  if (state == Process::hanging) return Error(ErrorKind::timeout, "deadline exceeded").at(ErrorStep::request);
  if (has(FaultKind::wrong_password))
    return Error(ErrorKind::rejected, "wrong password").at(ErrorStep::login);
  return std::nullopt;
}

Sight Cluster::sight_of(Index daemon) const {
  Sight out;
  for (Index member = 0; member < size(); ++member) {
    const auto error = probe_error(daemon, member, process(member));
    out.has_response |= !error;
    out.misses_member |= error && error->kind() != ErrorKind::refused;
    out.is_obstructed |= error && runs(member) && env().is_online(host(member));
  }
  out.decidable.set(Harm::outage, !out.is_obstructed && !has(FaultKind::wrong_password) &&
                                      (plan().write_check || !has(FaultKind::disk_full)));
  out.decidable.set(Harm::unseen);
  return out;
}

bool Cluster::connect(Poll& poll, Index member, const std::string& endpoint, Process state) const {
  if (!poll.only.empty() && poll.only != endpoint) return false;
  const auto error = probe_error(poll.daemon, member, state);
  if (!error) {
    poll.facts.responded.push_back({.member = endpoint});
    return true;
  }
  const auto ended = error->kind() == ErrorKind::timeout ? poll.deadline : poll.times.received;
  poll.facts.unanswered.push_back({.member = endpoint, .asked = {poll.times.sent, ended}, .error = *error});
  return false;
}

void Cluster::check_write(Poll& poll, const std::string& leader) const {
  if (!plan().write_check || !poll.only.empty()) return;
  const bool is_full = has(FaultKind::disk_full);
  poll.facts.service.push_back({.member = leader,
                                .asked = poll.times,
                                .operation = Operation::write,
                                .outcome = is_full ? ServiceOutcome::refused : ServiceOutcome::succeeded,
                                .essential = true,
                                .reason = is_full ? "no space left on device" : "",
                                .disk = is_full ? DiskFault::full : DiskFault::none});
}

void Cluster::add_reading(Poll& poll, std::string_view metric, bool value, const std::string& member) {
  Reading reading{.family = replay::find_family(metric), .labels = {}, .value = value ? 1.0 : 0.0};
  if (!member.empty()) reading.labels.emplace_back("member", member);
  poll.facts.readings.push_back(std::move(reading));
}

}  // namespace qw::sim
