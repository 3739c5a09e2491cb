#include <fmt/format.h>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/connection_limit.hpp"
#include "tests/simulator/model/consumers.hpp"

namespace qw::sim {
namespace {

/// Asynchronous replication without fencing. A person promotes and demotes.
class PrimaryCluster : public Cluster {
 public:
  PrimaryCluster(const Environment& environment, Index number)
      : Cluster(environment, number), consumers_(environment, number) {
    servers_[0].is_primary = servers_[0].has_clients = true;
  }

  Harms advance() override {
    Harms out;
    manage(out);
    if (should_hand_over(primary_)) switch_over();
    servers_[primary_].is_primary = !has(FaultKind::demotion);
    if (!std::exchange(was_reset_, has(FaultKind::log_reset)) && was_reset_) servers_[primary_].position = 0;

    unsigned primaries = 0, writable = 0;
    for (Index member = 0; member < size(); ++member) {
      auto& server = servers_[member];
      if (process(member) == Process::stopped) server.started = now();
      // Clients stay with a replaced primary until they lose their connections.
      server.has_clients = server.is_primary && runs(member) && env().is_online(host(member)) &&
                           (server.has_clients || member == primary_);
      if (server.has_clients && !has(FaultKind::disk_full)) {
        server.position += is_writing() ? 100 : 0;
        ++writable;
      }
      primaries += server.is_primary && runs(member) ? 1U : 0U;
      out.set(Harm::lost_writes, server.is_primary && member != primary_);
      out.set(Harm::isolated_leader, server.is_primary && runs(member) && 2 * reach_of(member) <= size(),
              member);
      out.set(Harm::lost_slot, has(FaultKind::slot_lost, member), member);
    }
    for (Index member = 0; member < size(); ++member) out.set(Harm::replica_lag, !replicate(member), member);
    out.set(Harm::outage, writable == 0);
    out.set(Harm::split_brain, primaries > 1);
    out.set(Harm::database_full, has(FaultKind::database_full));
    out.set(Harm::locked_writes, has(FaultKind::writes_locked));
    consumers_.step(writable > 0, out);
    return out;
  }

  std::vector<Activity> activities() const override { return consumers_.activities(); }

  Sight sight_of(Index daemon) const override {
    auto out = Cluster::sight_of(daemon);
    bool sees_all_primaries = out.has_response;
    unsigned seen_primaries = 0;
    for (Index member = 0; member < size(); ++member) {
      if (!servers_[member].is_primary) continue;
      sees_all_primaries &= responds_to(daemon, member);
      seen_primaries += responds_to(daemon, member) ? 1U : 0U;
    }
    out.decidable.set(Harm::split_brain, sees_all_primaries);
    // Only the write check shows a full disk, and it does not write during a split brain.
    if (has(FaultKind::disk_full) && seen_primaries > 1) out.decidable.reset(Harm::outage);
    // Without a manager, no probe shows that the clients use the other, unreachable primary.
    for (Index member = 0; member < size() && plan().system == System::postgres; ++member) {
      if (servers_[member].is_primary && responds_to(daemon, member) && !responds_to(daemon, primary_))
        out.decidable.reset(Harm::outage);
    }

    const bool sees_primary = responds_to(daemon, primary_) && !is_replica(primary_);
    out.decidable.set(Harm::locked_writes, sees_primary && !has(FaultKind::clients_gone));
    // The Redis primary lists all groups of a stream.
    if (sees_primary && seen_primaries == 1) consumers_.reveal(out, true);
    for (Index member = 0; member < size(); ++member) {
      if (!responds_to(daemon, member)) continue;
      out.decidable.set(Harm::lost_slot, true, member);
      out.decidable.set(Harm::replica_lag, sees_primary && seen_primaries == 1 && is_behind(member), member);
      out.decidable.set(Harm::lost_writes, sees_primary && has_provable_loss(member));
      out.decidable.set(Harm::isolated_leader,
                        !is_replica(member) && reach_of(member) == 1 && is_alone(daemon, member), member);
    }
    return out;
  }

  void respond(Poll& poll) const override {
    poll.facts.traits.failure_detection = std::chrono::seconds(10);
    poll.facts.traits.failover_time = Nanoseconds{};
    std::vector<Index> primaries;
    for (Index member = 0; member < size(); ++member) {
      if (!connect(poll, member, endpoint(member), process(member))) continue;
      describe_server(poll, member);
      read_clock(poll, host(member), endpoint(member), is_redis() ? "redis_time" : "postgres",
                 std::chrono::microseconds(1));
      if (!is_redis() && poll.only.empty()) describe_slots_and_databases(poll, member);
      if (servers_[member].is_primary) primaries.push_back(member);
    }
    if (primaries.size() == 1 && poll.only.empty()) describe_writers(poll, primaries[0]);
    if (primaries.size() == 1) check_write(poll, endpoint(primaries[0]));
    if (consumers_.empty() || !poll.only.empty()) return;
    if (primaries.size() == 1) {
      consumers_.describe_queues(poll, endpoint(primaries[0]));
    } else {
      poll.facts.warnings.push_back(
          gap(GapPart::queues, GapReason::unavailable,
              "the stream t0 is not monitored: its key has no reachable master, or more than one"));
    }
  }

 protected:
  virtual void manage(Harms& /*harms*/) {
    const bool is_promoting = has(FaultKind::promotion);
    if (is_promoting && !was_promoting_ && size() > 1 && runs((primary_ + 1) % size()))
      promote((primary_ + 1) % size());
    was_promoting_ = is_promoting;
    for (Index member = 0; member < size() && !is_promoting; ++member) demote(member);
  }

  bool is_restarting(Index member, int at) const override {
    return size() > 1 && Cluster::is_restarting(member, at);
  }
  std::string endpoint(Index member) const { return address(member, is_redis() ? 6379 : 5432); }
  Index primary() const { return primary_; }
  std::uint64_t timeline() const { return timeline_; }
  bool is_replica(Index member) const { return !servers_[member].is_primary; }

  void promote(Index member) {
    auto& server = servers_[member];
    server.fork = Fork{.lineage = history_of(server), .position = server.position};
    server.timeline = ++timeline_;
    server.is_primary = true;
    primary_ = member;
  }
  /// Makes any other server a replica of the current primary.
  void demote(Index member) {
    if (member == primary_) return;
    servers_[member].is_primary = false;
    servers_[member].source = primary_;
  }

 private:
  struct Server {
    bool is_primary = false, has_clients = false;
    Index source = 0;
    int started = -1;
    std::uint64_t timeline = 1, position = 100'000;
    std::optional<Fork> fork;
  };

  bool is_held(Index member) const {
    return has(FaultKind::replay_paused, member) || has(FaultKind::backup_pause, member);
  }
  bool is_writing() const { return !has(FaultKind::writes_locked) && !has(FaultKind::clients_gone); }

  void describe_writers(Poll& poll, Index primary) const {
    const bool are_waiting = has(FaultKind::writes_locked) && !has(FaultKind::clients_gone);
    poll.facts.pending_work.push_back({.member = endpoint(primary),
                                       .asked = poll.times,
                                       .essential = true,
                                       .what = "writers wait for a lock",
                                       .waiting = are_waiting ? 8U : 0U,
                                       .progress = std::to_string(servers_[primary].position),
                                       .may_be_routine = true,
                                       .needs_progress = true});
  }

  bool is_redis() const { return plan().system == System::redis; }
  std::string history_of(const Server& server) const {
    return fmt::format("{}/{}", lineage(), server.timeline);
  }
  bool streams(Index member) const {
    const auto source = servers_[member].source;
    return is_replica(member) && !is_replica(source) && are_connected(member, source) &&
           !has(FaultKind::log_reset);
  }
  /// The primary and its streaming replicas.
  Index reach_of(Index leader) const {
    Index count = 1;
    for (Index member = 0; member < size(); ++member)
      count += streams(member) && servers_[member].source == leader ? 1U : 0U;
    return count;
  }

  bool is_behind(Index member) const {
    const auto &server = servers_[member], &primary = servers_[primary_];
    return is_replica(member) && server.timeline == primary.timeline && server.position < primary.position;
  }
  /// Whether the member is a replaced primary with writes beyond the fork that its successor reports.
  bool has_provable_loss(Index member) const {
    const auto& fork = servers_[primary_].fork;
    return is_redis() && member != primary_ && !is_replica(member) && fork &&
           fork->lineage == history_of(servers_[member]) && servers_[member].position > fork->position;
  }
  /// Whether the daemon has lost the hosts of the majority, and reaches only this member.
  bool is_alone(Index daemon, Index member) const {
    for (Index other = 0; other < size(); ++other) {
      if (other != member && env().daemon_reaches(daemon, host(other))) return false;
    }
    return size() > 2;
  }

  /// Returns whether the member has all writes of the current primary.
  bool replicate(Index member) {
    if (!streams(member) || is_held(member)) return member == primary_;
    auto& server = servers_[member];
    const auto& source = servers_[server.source];
    server.timeline = source.timeline;
    server.position = source.position;
    server.fork = source.fork;
    return server.source == primary_;
  }

  void switch_over() {
    if (size() < 2 || reach_of(primary_) < size()) return;
    for (Index member = 0; member < size(); ++member) replicate(member);
    promote((primary_ + 1) % size());
    for (Index member = 0; member < size(); ++member) demote(member);
  }

  void describe_server(Poll& poll, Index member) const {
    const auto& server = servers_[member];
    auto& claim = poll.facts.claims.emplace_back();
    claim.member = endpoint(member);
    claim.asked = poll.times;
    claim.names_leader = true;
    claim.claim = server.is_primary ? Claim::leader : Claim::not_leader;
    claim.votes = false;
    claim.hears_leader = streams(member);
    claim.lists_replicas = server.is_primary;
    if (server.is_primary)
      claim.tenure.token = fmt::format("{}/{}/{}", member, server.started, server.timeline);
    // A PostgreSQL standby names its source only while its WAL receiver runs.
    if (!server.is_primary && (is_redis() || streams(member))) claim.follows = endpoint(server.source);
    if (!server.is_primary && member == primary_) claim.follows = kUnknownServer;
    if (!is_redis()) claim.tenure.lineage = lineage();
    if (!is_redis() && (server.is_primary || streams(member))) claim.tenure.epoch = server.timeline;

    ReplicaPosition position{.member = claim.member,
                             .reported_by = claim.member,
                             .asked = poll.times,
                             .role = server.is_primary ? Role::leader : Role::replica,
                             .lineage = history_of(server),
                             .position = server.position,
                             // With the manual's account, PostgreSQL does not reveal where a timeline began.
                             .forked_from = is_redis() ? server.fork : std::nullopt};
    if (!server.is_primary) position.link = streams(member) ? Link::up : Link::down;
    position.source = claim.follows.value_or("");
    position.is_paused = has(FaultKind::backup_pause, member) && streams(member);
    if (!is_redis() && streams(member)) position.source_position = servers_[server.source].position;
    poll.facts.positions.push_back(position);
    for (Index other = 0; other < size(); ++other) {
      if (!streams(other) || servers_[other].source != member) continue;
      position.member = endpoint(other);
      position.role = Role::replica;
      position.link = Link::up;
      position.is_paused = false;
      if (is_held(other)) position.position = servers_[other].position;
      poll.facts.positions.push_back(position);
    }
  }

  void describe_slots_and_databases(Poll& poll, Index member) const {
    const auto add_slot = [&](const std::string& name, bool is_lost) {
      const std::vector<std::pair<std::string, std::string>> labels{{"member", endpoint(member)},
                                                                    {"slot", name}};
      add_reading(poll, "quorumwatch_postgres_slot_active", 0, labels);
      add_reading(poll, metric::kPostgresSlotLost, is_lost ? 1 : 0, labels);
      if (!is_lost) add_reading(poll, metric::kPostgresSlotRetainedBytes, 0, labels);
    };
    // A lost slot is repaired by dropping it.
    if (has(FaultKind::slot_lost, member)) add_slot("subscriber", true);
    const auto* const many = find(FaultKind::many_slots);
    for (int slot = 0; many != nullptr && slot < many->amount; ++slot)
      add_slot(fmt::format("idle{}", slot), false);

    if (has(FaultKind::database_full) && !is_replica(member)) {
      const probes::ConnectionLimit full{.name = "shop", .used = 20, .limit = 20};
      full.report(endpoint(member), poll.facts);
    }
  }

  Consumers consumers_;
  std::vector<Server> servers_ = std::vector<Server>(size());
  Index primary_ = 0;
  std::uint64_t timeline_ = 1;
  bool was_promoting_ = false, was_reset_ = false;
};

class SentinelCluster : public PrimaryCluster {
 public:
  using PrimaryCluster::PrimaryCluster;

  Sight sight_of(Index daemon) const override {
    auto out = PrimaryCluster::sight_of(daemon);
    bool reaches_sentinel = false;
    for (Index member = 0; member < size(); ++member) {
      const bool fails = probe_error(daemon, member, sentinel(member)).has_value();
      reaches_sentinel |= !fails;
      // A Sentinel that has its quorum shows that only the daemon is cut off.
      if (!fails && has_quorum(member)) out.decidable.reset(Harm::isolated_leader);
      out.is_complete &= !fails;
      out.is_obstructed |= fails && sentinel(member) == Process::running && env().is_online(host(member));
    }
    out.has_response |= reaches_sentinel;
    out.decidable.set(Harm::no_failover, reaches_sentinel && !out.is_obstructed);
    return out;
  }

  void respond(Poll& poll) const override {
    PrimaryCluster::respond(poll);
    auto& traits = poll.facts.traits;
    traits.election_timeout = traits.failover_time = traits.failure_detection =
        std::chrono::seconds(kDownAfter);
    traits.settling = std::chrono::seconds(15);
    for (Index member = 0; member < size(); ++member) {
      const auto own = address(member, 26379);
      if (!connect(poll, member, own, sentinel(member))) continue;
      const auto named = has_quorum(member) ? View{primary(), timeline()} : views_[member];
      poll.facts.claims.push_back(
          {.member = own,
           .asked = poll.times,
           .claim = Claim::not_leader,
           .tenure = {.lineage = "sentinel", .epoch = named.epoch, .token = ""},
           .follows = endpoint(named.primary),
           .names_leader = true,
           .hears_leader = runs(named.primary) && env().are_linked(host(member), host(named.primary)),
           .may_lead = false});
      poll.facts.memberships.push_back({.member = own,
                                        .asked = poll.times,
                                        .lineage = "sentinel",
                                        .voters = static_cast<unsigned>(size()),
                                        .heard_from = sentinels_near(member),
                                        .quorum = static_cast<unsigned>(size() / 2) + 1});
      add_reading(poll, metric::kSentinelQuorumReachable, has_quorum(member) ? 1 : 0, {{"member", own}});
    }
  }

 private:
  static constexpr int kDownAfter = 5, kDemotionTime = 8;
  struct View {
    Index primary = 0;
    std::uint64_t epoch = 1;
  };

  Process sentinel(Index member) const {
    return env().has_power(host(member)) && !has(FaultKind::sentinel_crash, member) ? Process::running
                                                                                    : Process::stopped;
  }
  /// The running Sentinels that the member's host reaches.
  unsigned sentinels_near(Index member) const {
    unsigned count = 0;
    for (Index other = 0; other < size(); ++other)
      count += sentinel(other) == Process::running && env().are_linked(host(member), host(other)) ? 1U : 0U;
    return count;
  }
  bool has_quorum(Index member) const { return sentinels_near(member) > size() / 2; }
  bool is_managed(Index member) const { return runs(member) && has_quorum(member); }

  void manage(Harms& harms) override {
    down_for_ = is_managed(primary()) ? 0 : down_for_ + 1;
    bool can_fail_over = false;
    for (Index member = 0; member < size(); ++member) {
      can_fail_over |= has_quorum(member);
      if (down_for_ > kDownAfter && is_managed(member) && is_replica(member)) {
        promote(member);
        down_for_ = 0;
      }
    }
    for (Index member = 0; member < size(); ++member) {
      if (has_quorum(member)) views_[member] = {primary(), timeline()};
      managed_for_[member] = is_managed(member) ? managed_for_[member] + 1 : 0;
      if (managed_for_[member] > (is_replica(member) ? 0 : kDemotionTime)) demote(member);
    }
    harms.set(Harm::no_failover, !can_fail_over);
  }

  int down_for_ = 0;
  std::vector<int> managed_for_ = std::vector<int>(size());
  std::vector<View> views_ = std::vector<View>(size());
};

}  // namespace

std::unique_ptr<Cluster> make_primary_cluster(const Environment& environment, Index number) {
  if (environment.scenario().clusters[number].system == System::redis)
    return std::make_unique<SentinelCluster>(environment, number);
  return std::make_unique<PrimaryCluster>(environment, number);
}

}  // namespace qw::sim
