#include "daemon/alerting/causes/observe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/causes/evidence.hpp"
#include "daemon/alerting/causes/member_links.hpp"
#include "daemon/alerting/causes/own_clock.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/probe_failure.hpp"

namespace qw::causes {
namespace {

/// After a restart, members stand alone until they have rejoined their clusters.
constexpr Nanoseconds kRejoining = std::chrono::minutes(2);
/// Replicas notice a dead peer only after their own timeout, which is 60 s in PostgreSQL and Redis.
constexpr Nanoseconds kReplicasNotice = std::chrono::seconds(90);
/// Added to the failure detection of voters, whose counts of their peers may be this old.
constexpr Nanoseconds kVotersReport = std::chrono::seconds(15);
/// A lookup is repeated only when its answer has expired, so the failure of one must not count at once.
constexpr unsigned kRoundsOfStaleName = 4;
constexpr std::size_t kMaxLostPeers = 8;

using HostSet = std::set<std::string, std::less<>>;

/// Writes the observations of one target.
class TargetObserver {
 public:
  TargetObserver(const TargetState& target, const Viewpoint& from, Observations& out)
      : target_(&target), from_(&from), out_(&out) {}

  void add_failures() {
    for (const auto& member : target_->members) {
      if (confirms(member.rejecting) && member.failure)
        add(member, Step::login, Outcome::rejected, member.rejecting).detail = member.failure->message();
      if (member.host.empty()) continue;
      add_probe_failure(member);
      add_packet_failures(member);
      add_write_failure(member);
      add_clock_failure(member);
      add_upstream_failure(member);
      add_lost_peers(member);
    }
    add_own_host_failures();
    add_reigns();
  }

  void add_successes(const HostSet& hosts) {
    // Two hosts that respond are enough to show that the daemon is not isolated.
    unsigned witnesses = 2;
    for (const auto& member : target_->members) {
      if (member.host.empty()) continue;
      const bool is_witness = member.replies && member.host != from_->own && witnesses > 0;
      if (is_witness) --witnesses;
      const bool is_implicated = hosts.contains(member.host);
      if (is_implicated || is_witness || member.pinged) add_probe_success(member, is_implicated);
      if (!hosts.empty()) add_upstream_success(member, hosts);
      if (is_implicated) add_contact(member);
    }
  }

 private:
  bool confirms(const Streak& streak) const { return streak.rounds >= (from_->single_round ? 1U : 2U); }

  Observation& add(const MemberState& member, Step step, Outcome outcome, const Streak& streak) {
    const auto observer = member.pinged ? from_->own_in_mesh : from_->own;
    return out_->emplace_back(Observation{.observer = std::string(observer),
                                          .system = target_->id.system,
                                          .target = target_->id.name,
                                          .member = member.name,
                                          .host = member.host,
                                          .step = step,
                                          .outcome = outcome,
                                          .since = streak.since,
                                          .at = member.probed});
  }

  Observation& add_report(const MemberState& reporter, const MemberState& subject, Step step, Outcome outcome,
                          const Streak& streak) {
    auto& added = add(subject, step, outcome, streak);
    added.observer = reporter.host;
    added.reporter = reporter.name;
    added.at = reporter.probed;
    return added;
  }

  Step failed_step(const MemberState& member, const Error& error) const {
    if (error.step() == ErrorStep::resolve) return Step::resolve;
    if (member.pinged) return Step::echo;
    if (error.kind() == ErrorKind::refused) return Step::connect;
    // The first timeout may be on a connection from before the fault.
    if (confirms(member.accepted)) return Step::request;
    const bool never_connects = error.step() == ErrorStep::connect && !member.has_accepted;
    return never_connects ? Step::connect : Step::probe;
  }

  void add_probe_failure(const MemberState& member) {
    if (member.unresolved) {
      if (member.failure ? confirms(member.unresolved) : member.unresolved.rounds >= kRoundsOfStaleName)
        add(member, Step::resolve, Outcome::timed_out, member.unresolved);
      return;
    }
    if (!member.failure) return;
    const auto step = failed_step(member, *member.failure);
    const auto kind = member.failure->kind();
    if (kind == ErrorKind::refused && confirms(member.down)) {
      auto& refusal = add(member, step, Outcome::refused, member.down);
      if (failure_of(*member.failure).word == "connection closed") refusal.detail = kClosed;
    }
    if (!confirms(member.unreachable)) return;
    const auto silence = kind == ErrorKind::timeout ? Outcome::timed_out : Outcome::no_route;
    add(member, step, member.path.one_way ? Outcome::one_way : silence, member.unreachable);
  }

  void add_packet_failures(const MemberState& member) {
    if (confirms(member.bad_path)) {
      const auto& path = member.path;
      if (path.lossy) {
        auto& loss = add(member, Step::echo, Outcome::lossy, member.bad_path);
        loss.value = path.loss_ratio;
        if (path.has_single_echoes) loss.detail = kSingleEchoes;
      }
      if (path.slow) {
        auto& delay = add(member, Step::echo, Outcome::slow, member.bad_path);
        delay.value = path.rtt_seconds;
        delay.detail = fmt::format("{:.3g}", member.usual_rtt_seconds);
      }
    }
    const auto& large = member.large_packets;
    if (large.outcome != Outcome::succeeded && confirms(large.streak))
      add(member, Step::large_echo, large.outcome, large.streak).value = large.value;
  }

  void add_write_failure(const MemberState& member) {
    if (target_->forwarded) return;
    if (confirms(member.disk.streak)) {
      add(member, Step::write, member.disk.outcome, member.disk.streak).detail = member.disk.detail;
    } else if (confirms(member.failing_writes)) {
      add(member, Step::write, Outcome::stalled, member.failing_writes);
    }
  }

  void add_clock_failure(const MemberState& member) {
    if (confirms(member.wrong_clock) && member.clock.offset_seconds && !target_->forwarded)
      add(member, Step::clock, Outcome::skewed, member.wrong_clock).value = *member.clock.offset_seconds;
  }

  bool has_returned(const MemberState& member) const {
    return !member.failure && member.last_down && from_->now - *member.last_down < kRejoining;
  }

  void add_lost(const MemberState& reporter, const MemberState& subject, Outcome outcome,
                const Streak& streak) {
    if (subject.host.empty() || subject.host == reporter.host || reporter.joining || subject.joining) return;
    if (has_returned(reporter) || has_returned(subject)) return;
    // When the daemon's own host rejoins, it is the other hosts that seem to return.
    const bool involves_own = reporter.host == from_->own || subject.host == from_->own;
    if (involves_own && !subject.failure &&
        std::ranges::any_of(target_->members, [this](const auto& member) { return has_returned(member); }))
      return;
    add_report(reporter, subject, Step::replicate, outcome, streak);
  }

  void add_upstream_failure(const MemberState& member) {
    if (member.failure && member.led && confirms(member.down)) {
      if (const auto* successor = target_->leader()) add_lost(*successor, member, Outcome::lost, member.down);
    }
    const auto& link = member.upstream;
    if (!confirms(link.broken) || link.attaching_since) return;
    const auto* const upstream = find_upstream(*target_, member);
    if (upstream == nullptr) return;
    if (!member.failure) {
      add_lost(member, *upstream, link.is_stalled ? Outcome::stalled : Outcome::lost, link.broken);
    } else if (!upstream->failure) {
      add_lost(*upstream, member, Outcome::lost, link.broken);
    }
  }

  void add_lost_peers(const MemberState& member) {
    const auto& alone = confirms(member.without_peers) ? member.without_peers : member.deposed;
    if (confirms(alone)) {
      std::size_t left = kMaxLostPeers;
      for (const auto& peer : target_->members) {
        const bool is_peer = peer.was_clustered && (peer.votes == member.votes || !peer.node.empty());
        if (!is_peer || peer.host == member.host) continue;
        add_lost(member, peer, Outcome::lost, alone);
        if (--left == 0) break;
      }
    } else if (confirms(member.sees_dead)) {
      for (const auto& name : member.standing.dead_peers) {
        if (const auto* peer = target_->find(name)) add_lost(member, *peer, Outcome::lost, member.sees_dead);
      }
    }
  }

  void add_own_host_failures() {
    if (from_->own.empty()) return;
    MemberState own;
    own.host = from_->own;
    own.probed = target_->started;
    const auto& file_system = target_->file_system;
    if (confirms(file_system.streak))
      add(own, Step::write, file_system.outcome, file_system.streak).detail = file_system.detail;
    if (!confirms(target_->own_clock_wrong)) return;
    // Seen from a host whose clock is wrong, every other clock is off by the same amount.
    if (const auto others = offset_of_majority(*target_))
      add(own, Step::clock, Outcome::skewed, target_->own_clock_wrong).value = -*others;
  }

  void add_reigns() {
    for (const auto& [key, reign] : target_->reigns) {
      const auto* const member = target_->find(key.first);
      if (member == nullptr || member->host.empty()) continue;
      const auto server = stable_hash(reign.has_token ? reign.tenure : member->name);
      add(*member, Step::lead, Outcome::succeeded, reign.streak).detail =
          fmt::format("{:016x} {}", server, key.second);
    }
  }

  void add_probe_success(const MemberState& member, bool is_implicated) {
    if (member.clean_path) {
      add(member, Step::echo, Outcome::succeeded, member.clean_path).value = member.path.rtt_seconds;
    } else if (member.replies && !confirms(member.bad_path)) {
      // The failure of a bad path already shows that its host replies. Peers keep only one of the two.
      add(member, member.up ? Step::request : Step::connect, Outcome::succeeded, member.replies);
    }
    const auto& large = member.large_packets;
    if (large.streak && large.outcome == Outcome::succeeded && (is_implicated || member.pinged))
      add(member, Step::large_echo, Outcome::succeeded, large.streak).at = large.at;
  }

  Nanoseconds notice_time(const MemberState& member) const {
    return member.votes && target_->detection > Nanoseconds{} ? target_->detection + kVotersReport
                                                              : kReplicasNotice;
  }

  void add_upstream_success(const MemberState& member, const HostSet& hosts) {
    const auto& link = member.upstream;
    // A replica may be connected to a relay that is not a member.
    if (!link.connected || (!member.failure && !member.standing.hears_leader && link.relay.empty())) return;
    const auto* const upstream = find_upstream(*target_, member);
    if (upstream == nullptr || upstream->host.empty() || upstream->host == member.host) return;
    if (!hosts.contains(member.host) && !hosts.contains(upstream->host)) return;
    if (link.advanced)
      add_report(member, *upstream, Step::replicate, Outcome::succeeded, link.connected).at = *link.advanced;
    add_report(member, *upstream, Step::heartbeat, Outcome::succeeded, link.connected).at -=
        member.failure ? kReplicasNotice : notice_time(member);
  }

  void add_contact(const MemberState& member) {
    const auto shares_host = [&member](const MemberState& other) {
      return &other != &member && other.host == member.host && other.votes == member.votes;
    };
    if (!member.with_peers || std::ranges::any_of(target_->members, shares_host)) return;
    add_report(member, MemberState(), Step::heartbeat, Outcome::succeeded, member.with_peers).at -=
        notice_time(member);
  }

  const TargetState* target_;
  const Viewpoint* from_;
  Observations* out_;
};

void add_implicated_hosts(const Observations& observations, const Viewpoint& from, HostSet& hosts) {
  for (const auto& observation : observations) {
    if (!observation.failed()) continue;
    hosts.insert(observation.host);
    const bool is_own = observation.observer == from.own || observation.observer == from.own_in_mesh;
    if (!is_own || !observation.reporter.empty()) hosts.insert(observation.observer);
  }
}

}  // namespace

Observations observe(std::span<const TargetState* const> targets, const Observations& shared,
                     const Viewpoint& from) {
  Observations out;
  for (const auto* target : targets) {
    if (target->has_problem() || target->file_system.streak)
      TargetObserver(*target, from, out).add_failures();
  }
  // Offsets are measured against the daemon's clock, so they blame either its host or the members.
  std::erase_if(out, [is_wrong = is_own_clock_wrong(targets, from.own)](const Observation& observation) {
    return observation.step == Step::clock && observation.member.empty() != is_wrong;
  });
  HostSet hosts;
  add_implicated_hosts(out, from, hosts);
  add_implicated_hosts(shared, from, hosts);
  for (const auto* target : targets) {
    const bool is_mesh = std::ranges::any_of(target->members, &MemberState::pinged);
    if (is_mesh || !hosts.empty()) TargetObserver(*target, from, out).add_successes(hosts);
  }
  return out;
}

}  // namespace qw::causes
