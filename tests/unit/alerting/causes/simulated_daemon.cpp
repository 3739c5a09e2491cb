#include "tests/unit/alerting/causes/simulated_daemon.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/observation_text.hpp"

namespace qw::installation {
namespace {

using causes::MemberState;
using causes::Streak;
using causes::TargetState;
using std::chrono::milliseconds;

constexpr Index kMissingTargetsPercent = 3;
constexpr Index kFailedFetchesPercent = 5;
constexpr Streak kSinceLongAgo{.rounds = 700, .since = kSimulatedStart - std::chrono::hours(1)};

/// Writes the state that two minutes of equal probe results leave in a target.
class StateWriter {
 public:
  StateWriter(const Installation& site, Dice& dice, TargetId id) : site_(&site), dice_(&dice) {
    target_.id = std::move(id);
    target_.started = kSimulatedStart - milliseconds(dice.below(5000));
    target_.previous_started = target_.started - std::chrono::seconds(5);
  }

  void add_member(Index index, const Sight& sight) {
    const auto& cluster = site_->clusters[site_->members[index].cluster];
    auto& member = add(site_->members[index].name, site_->members[index].host, sight.reply);
    member.was_clustered = member.may_lead = true;
    member.votes = cluster.system == System::etcd;
    member.led = member.failure ? index == cluster.first : sight.leader == index;
    if (index == cluster.first) member.last_led = since_fault().since;
    if (index != cluster.first) member.upstream.leader = site_->members[cluster.first].name;
    write_replication(member, sight.replication);
    if (member.failure) return;
    member.standing.clustered = true;
    member.standing.leads = member.led;
    if (member.led) member.last_led = target_.started;
    if (!member.led && sight.leader != kNobody)
      member.upstream.leader = member.standing.follows = site_->members[sight.leader].name;
    if (member.votes) {
      target_.detection = std::chrono::seconds(1);
      member.standing.has_peers = !sight.is_alone;
      member.standing.lacks_leader = sight.replication == Replication::lost;
      (sight.is_alone ? member.without_peers : member.with_peers) =
          sight.is_alone ? since_fault() : kSinceLongAgo;
    }
    member.disk = disk_report(sight.disk);
    write_clock(member, sight.skew);
  }

  void add_peer(Index host, const Sight& sight) {
    auto& member = add(site_->hosts[host], host, sight.reply);
    member.pinged = true;
    member.path.one_way = sight.reply == Reply::one_way;
    if (member.failure) return;
    if (sight.reply == Reply::lossy) {
      member.path.lossy = true;
      member.path.loss_ratio = static_cast<double>(dice_->between(8, 18)) / 100;
      member.bad_path = since_fault();
      return;
    }
    member.clean_path = kSinceLongAgo;
    if (site_->monitor != kNobody) return;
    member.large_packets = {.outcome = sight.loses_large_packets ? Outcome::timed_out : Outcome::succeeded,
                            .streak = sight.loses_large_packets ? since_fault() : kSinceLongAgo,
                            .at = target_.started,
                            .value = 1500,
                            .detail = {}};
  }

  void add_file_system(Disk disk) { target_.file_system = disk_report(disk); }

  TargetState finish() {
    std::ranges::sort(target_.members, {}, &MemberState::name);
    return std::move(target_);
  }

 private:
  Streak since_fault() {
    return {.rounds = 24, .since = kSimulatedStart - milliseconds(dice_->between(120'000, 130'000))};
  }

  MemberState& add(const std::string& name, Index host, Reply reply) {
    auto& member = target_.members.emplace_back();
    member.name = name;
    member.host = site_->hosts[host];
    member.probed = target_.started;
    if (reply == Reply::normal || reply == Reply::lossy) {
      member.up = member.replies = kSinceLongAgo;
    } else if (reply == Reply::rejected) {
      member.failure = Error(ErrorKind::rejected, "wrong password");
      member.replies = kSinceLongAgo;
      member.rejecting = since_fault();
    } else if (reply == Reply::refused) {
      member.failure = Error(ErrorKind::refused, "connection refused");
      member.replies = kSinceLongAgo;
      member.down = since_fault();
    } else {
      write_timeout(member, reply);
    }
    if (member.down) member.last_down = target_.started;
    return member;
  }

  void write_timeout(MemberState& member, Reply reply) {
    member.down = member.unreachable = since_fault();
    auto step = ErrorStep::connect;
    if (reply == Reply::unresolved) {
      step = ErrorStep::resolve;
      member.unresolved = member.down;
    } else if (reply == Reply::hangs) {
      step = ErrorStep::request;
      member.accepted = member.down;
      member.has_accepted = true;
    }
    member.failure = Error(ErrorKind::timeout, "timed out").at(step);
  }

  void write_replication(MemberState& member, Replication replication) {
    if (replication == Replication::unknown) return;
    auto& link = member.upstream;
    member.standing.clustered = member.standing.replica = true;
    member.standing.link_up = replication != Replication::lost;
    member.standing.hears_leader = !member.failure && replication != Replication::lost;
    link.is_stalled = replication == Replication::stalled;
    if (link.is_stalled || replication == Replication::lost) {
      link.broken = since_fault();
    } else {
      link.connected = kSinceLongAgo;
    }
    link.advanced = replication == Replication::flowing ? target_.previous_started
                                                        : kSimulatedStart - std::chrono::seconds(135);
  }

  void write_clock(MemberState& member, Skew skew) {
    if (skew == Skew::none) return;
    member.clock.skewed = true;
    member.clock.outlier = skew == Skew::of_member;
    member.clock.offset_seconds = member.clock.outlier ? 30 : -30;
    (member.clock.outlier ? member.wrong_clock : target_.own_clock_wrong) = since_fault();
  }

  causes::Reported disk_report(Disk disk) {
    if (disk == Disk::fine) return {};
    return {.outcome = disk == Disk::full ? Outcome::disk_full : Outcome::disk_stalled,
            .streak = since_fault(),
            .at = target_.started,
            .value = 0,
            .detail = "/data"};
  }

  const Installation* site_;
  Dice* dice_;
  TargetState target_;
};

}  // namespace

SimulatedDaemon::SimulatedDaemon(const Installation& site, const Daemon& daemon, const Physics& physics,
                                 Dice& dice, Index missing_percent) {
  static constexpr std::array kSystems{"etcd", "postgres", "redis"};
  using About = Question::About;
  const Index from = daemon.host;
  site_.own = site.hosts[from];
  site_.now = kSimulatedStart;
  for (const auto index : daemon.clusters) {
    if (dice.percent(missing_percent)) continue;
    const auto& cluster = site.clusters[index];
    StateWriter writer(site, dice, {kSystems.at(std::to_underlying(cluster.system)), std::to_string(index)});
    for (Index member = cluster.first; member < cluster.first + cluster.size; ++member) {
      writer.add_member(member, physics.probe(from, member));
      questions_.push_back({.about = About::member, .from = from, .subject = member, .is_own = true});
      site_.cluster_hosts.insert(site.hosts[site.members[member].host]);
    }
    targets_.push_back(writer.finish());
  }
  StateWriter mesh(site, dice, {"nodes", "mesh"});
  for (const auto peer : daemon.peers) {
    if (dice.percent(missing_percent)) continue;
    mesh.add_peer(peer, physics.ping(from, peer));
    questions_.push_back({.about = About::peer, .from = from, .subject = peer, .is_own = true});
  }
  targets_.push_back(mesh.finish());
  if (from == site.monitor || dice.percent(missing_percent)) return;
  StateWriter host(site, dice, {"host", "local"});
  host.add_file_system(physics.disk(from));
  questions_.push_back({.about = About::own_disk, .from = from, .subject = from, .is_own = true});
  targets_.push_back(host.finish());
}

void SimulatedDaemon::advance(Nanoseconds later) {
  site_.now += later;
  for (auto& target : targets_) {
    target.started += later;
    for (auto& member : target.members) {
      member.probed += later;
      member.large_packets.at += later;
    }
  }
}

void SimulatedDaemon::receive(Observations fetched) {
  Round round;
  round.target = {.system = "nodes", .name = "mesh"};
  round.started = round.finished = site_.now;
  round.facts->observations = std::move(fetched);
  peers_.update(round);
}

std::vector<const TargetState*> SimulatedDaemon::targets() const {
  std::vector<const TargetState*> out;
  out.reserve(targets_.size());
  for (const auto& target : targets_) out.push_back(&target);
  return out;
}

std::vector<const Observation*> SimulatedDaemon::observations() {
  shared_ = peers_.current(site_.own, site_.now);
  own_ = causes::observe(targets(), shared_, viewpoint());
  std::vector<const Observation*> all;
  for (const auto* list : {&own_, &shared_}) {
    for (const auto& observation : *list) all.push_back(&observation);
  }
  return all;
}

std::string SimulatedDaemon::serve() {
  return print_observations(causes::select_shared(observations()), site_.now);
}

Observations parse_served(const std::string& text, const std::string& peer, SteadyTime time) {
  return parse_observations(text, peer, {.sent = time - milliseconds(2), .received = time}).value();
}

SimulatedCase::SimulatedCase(Layout layout, Index least_hosts, Index most_hosts, std::uint64_t seed)
    : dice(seed),
      site(make_installation(layout, dice.between(least_hosts, most_hosts), dice)),
      possible(possible_faults(site)),
      faults(draw_faults(site, possible, dice)) {
  const Physics physics(site, faults);
  for (const auto& daemon : site.daemons) {
    if (physics.is_up(daemon.host)) running.push_back(daemons.size());
    daemons.emplace_back(site, daemon, physics, dice, kMissingTargetsPercent);
    auto& sources = fetches_from_.emplace_back();
    for (const auto peer : daemon.peers) {
      const bool transfers = physics.connects(daemon.host, peer) && !physics.drops_large(daemon.host, peer);
      if (layout == Layout::daemon_on_every_host && transfers && !dice.percent(kFailedFetchesPercent))
        sources.push_back(peer);
    }
  }
  dice.shuffle(running);
  if (layout == Layout::daemon_on_every_host) exchange();
}

/// The daemons take turns, as their rounds are not synchronised. A failure travels to the daemons that have
/// evidence about it, and that evidence travels back.
void SimulatedCase::exchange() {
  std::vector<Observations> served(daemons.size());
  const auto publish = [&](Index daemon) {
    served[daemon] = parse_served(daemons[daemon].serve(), site.hosts[daemon],
                                  kSimulatedStart - milliseconds(dice.below(2500)));
  };
  for (const auto daemon : running) publish(daemon);
  const Index rounds = site.daemons.front().peers.size() + 1 == daemons.size() ? 3 : 4;
  for (Index round = 1; round <= rounds; ++round) {
    for (const auto daemon : running) {
      Observations fetched;
      for (const auto peer : fetches_from_[daemon])
        fetched.insert(fetched.end(), served[peer].begin(), served[peer].end());
      daemons[daemon].receive(std::move(fetched));
      if (round < rounds) publish(daemon);
    }
  }
}

std::vector<bool> SimulatedCase::sources_of(Index daemon) const {
  std::vector<bool> is_source(daemons.size());
  is_source[daemon] = true;
  for (std::vector<Index> open{daemon}; !open.empty();) {
    const Index next = open.back();
    open.pop_back();
    for (const auto peer : fetches_from_[next]) {
      if (!is_source[peer]) open.push_back(peer);
      is_source[peer] = true;
    }
  }
  return is_source;
}

bool SimulatedCase::reaches(Index from, Index to) const {
  return sources_of(to)[from];
}

std::vector<Question> SimulatedCase::questions_of(Index daemon) const {
  const Physics physics(site, faults);
  const auto is_source = sources_of(daemon);
  auto out = daemons[daemon].questions();
  for (Index other = 0; other < daemons.size(); ++other) {
    if (other == daemon || !is_source[other]) continue;
    // A daemon does not share that it cannot resolve names or log in.
    const bool is_blocked = physics.has(Defect::resolver, other) || physics.has(Defect::account, other);
    for (auto question : daemons[other].questions()) {
      question.is_own = false;
      if (!is_blocked || question.about != Question::About::member) out.push_back(question);
    }
  }
  return out;
}

bool is_deep_run() {
  const char* const value = std::getenv("QW_DEEP");
  return value != nullptr && std::string_view(value) == "1";
}

}  // namespace qw::installation
