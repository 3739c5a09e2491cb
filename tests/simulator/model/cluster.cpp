#include "tests/simulator/model/cluster.hpp"

#include <limits>

#include "daemon/history/replay/families.hpp"

namespace qw::sim {
namespace {

/// The system's clock profile in docs/configuration.md, in ms.
struct ClockLimits {
  int warning = 100, critical = 500;
};
/// Beyond a threshold, before a probe is sure to prove it.
constexpr int kClockMargin = 50;

ClockLimits clock_limits(System system) {
  constexpr int kUnreachable = std::numeric_limits<int>::max() / 2;
  // Kafka does not reveal its clock.
  if (system == System::kafka) return {.warning = kUnreachable, .critical = kUnreachable};
  // etcd's profile has no critical threshold.
  return system == System::etcd ? ClockLimits{.warning = 1000, .critical = 300'000} : ClockLimits();
}

}  // namespace

std::unique_ptr<Cluster> make_cluster(const Environment& environment, Index number) {
  const auto system = environment.scenario().clusters[number].system;
  if (system == System::nodes) return make_mesh_cluster(environment, number);
  return system == System::etcd || system == System::kafka ? make_raft_cluster(environment, number)
                                                           : make_primary_cluster(environment, number);
}

TargetId Cluster::id() const {
  return {.system = std::string(name_of(plan().system)),
          .name = env().scenario().target_name(number_, now())};
}

Harms Cluster::step() {
  auto out = advance();
  const auto limits = clock_limits(plan().system);
  for (Index member = 0; member < size(); ++member) {
    out.set(Harm::member_down, !runs(member) || !env().is_online(host(member)), member);
    out.set(Harm::clock_offset, env().clock_offset(host(member)) >= limits.warning);
    out.set(Harm::clock_skew, env().clock_offset(host(member)) >= limits.critical);
  }
  return out;
}

std::string Cluster::address(Index member, Index port) const {
  return Environment::endpoint_of(env().scenario(), number_, member, port);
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
  Sight out{.decidable = {}, .is_complete = true};
  for (Index member = 0; member < size(); ++member) {
    const auto error = probe_error(daemon, member, process(member));
    out.has_response |= !error;
    out.is_complete &= !error;
    out.has_timeout |= error && error->kind() == ErrorKind::timeout;
    out.misses_member |= error && error->kind() != ErrorKind::refused;
    out.is_obstructed |= error && runs(member) && env().is_online(host(member));
  }
  out.decidable.set(Harm::outage, !out.is_obstructed && !has(FaultKind::wrong_password) &&
                                      (plan().write_check || !has(FaultKind::disk_full)));
  out.decidable.set(Harm::unseen);
  reveal_members(daemon, out);
  return out;
}

void Cluster::reveal_members(Index daemon, Sight& sight) const {
  const auto limits = clock_limits(plan().system);
  const int own_offset = env().clock_offset(own_host(daemon));
  sight.has_wrong_clock = own_offset >= limits.critical;
  unsigned wrong = 0, proven = 0;
  for (Index member = 0; member < size(); ++member) {
    const bool responds = responds_to(daemon, member);
    sight.unreachable.set(member, !responds);
    sight.decidable.set(Harm::member_down, sight.has_response && !responds, member);
    const int offset = responds && own_offset == 0 ? env().clock_offset(host(member)) : 0;
    sight.decidable.set(Harm::clock_skew, offset > limits.critical + kClockMargin);
    wrong += offset > 0 ? 1U : 0U;
    proven += offset > limits.warning + kClockMargin ? 1U : 0U;
  }
  // Only a majority of correct clocks makes a clock an outlier.
  sight.decidable.set(Harm::clock_offset, sight.is_complete && size() >= 3 && wrong == 1 && proven == 1);
}

void Cluster::read_clock(Poll& poll, Index of_host, const std::string& endpoint, const std::string& source,
                         Nanoseconds resolution, Nanoseconds round_trip) const {
  if (!env().has_clock_faults()) return;
  const auto clock_of = [this](Index any_host, SteadyTime at) {
    return at.time_since_epoch() + std::chrono::milliseconds(env().clock_offset(any_host));
  };
  const auto sent = poll.times.sent, received = sent + round_trip;
  const Nanoseconds remote = clock_of(of_host, sent + (round_trip / 2));
  poll.facts.clocks.push_back({.member = endpoint,
                               .source = source,
                               .asked = {sent, received},
                               .local_sent = WallTime(clock_of(own_host(poll.daemon), sent)),
                               .local_received = WallTime(clock_of(own_host(poll.daemon), received)),
                               .remote = WallTime(remote - (remote % resolution)),
                               .resolution = resolution});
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

void Cluster::add_reading(Poll& poll, std::string_view metric, double value,
                          std::vector<std::pair<std::string, std::string>> labels) {
  poll.facts.readings.push_back(
      {.family = replay::find_family(metric), .labels = std::move(labels), .value = value});
}

}  // namespace qw::sim
