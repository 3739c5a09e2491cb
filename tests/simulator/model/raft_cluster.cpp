#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/raft.hpp"
#include "tests/simulator/model/consumers.hpp"

namespace qw::sim {
namespace {

class RaftCluster : public Cluster {
 public:
  using Cluster::Cluster;

  Harms advance() override {
    if (leader_ && !has_majority(*leader_)) leader_.reset();
    leaderless_ = leader_ ? 0 : leaderless_ + 1;
    if (leader_ ? should_hand_over(*leader_) : leaderless_ > kElectionTime) elect();

    Harms out;
    out.set(Harm::outage, !leader_ || !env().is_online(host(*leader_)) || has(FaultKind::disk_full));
    if (!out.has(Harm::outage)) committed_ += 10;
    for (Index member = 0; member < size(); ++member) {
      if (follows(member)) voters_[member] = {.term = term_, .position = committed_};
      out.set(Harm::replica_lag, voters_[member].position < committed_, member);
    }
    return out;
  }

  Sight sight_of(Index daemon) const override {
    auto out = Cluster::sight_of(daemon);
    for (Index member = 0; member < size(); ++member)
      out.decidable.set(Harm::replica_lag, reaches_leader(daemon) && responds_to(daemon, member), member);
    return out;
  }

  void respond(Poll& poll) const override {
    poll.facts.traits = probes::raft_traits(std::chrono::seconds(1));
    poll.facts.traits.election_timeout = std::chrono::seconds(1);
    if (plan().system == System::etcd) poll.facts.traits.clock_profile = "etcd";
    for (Index member = 0; member < size(); ++member) {
      if (!connect(poll, member, endpoint(member), process(member))) continue;
      describe_voter(poll, member);
      // As with `peer_port`.
      if (plan().system == System::etcd)
        read_clock(poll, host(member), endpoint(member), "etcd_probing", Nanoseconds(1));
    }
  }

 protected:
  std::optional<Index> leader() const { return leader_; }
  bool reaches_leader(Index daemon) const { return leader_ && responds_to(daemon, *leader_); }

 private:
  static constexpr int kElectionTime = 2;
  struct Voter {
    std::uint64_t term = 1, position = 0;
  };

  std::string endpoint(Index member) const {
    return address(member, plan().system == System::etcd ? 2379 : 9093);
  }
  bool follows(Index member) const { return leader_ && are_connected(member, *leader_); }
  bool has_majority(Index member) const { return contacts(member) > size() / 2; }
  unsigned contacts(Index member) const {
    unsigned count = 0;
    for (Index other = 0; other < size(); ++other) count += are_connected(member, other) ? 1U : 0U;
    return count;
  }

  void elect() {
    for (Index member = 0; member < size(); ++member) {
      if (member == leader_ || !has_majority(member) || voters_[member].position < committed_) continue;
      leader_ = member;
      ++term_;
      return;
    }
  }

  void describe_voter(Poll& poll, Index member) const {
    const bool leads = member == leader_;
    const LeadershipClaim claim{.member = endpoint(member),
                                .asked = poll.times,
                                .claim = leads ? Claim::leader : Claim::not_leader,
                                .tenure = {.lineage = lineage(), .epoch = voters_[member].term, .token = ""},
                                .follows = follows(member) ? std::optional(endpoint(*leader_)) : std::nullopt,
                                .names_leader = true,
                                .hears_leader = !leads && follows(member),
                                .campaigning = !follows(member)};
    auto& facts = poll.facts;
    facts.claims.push_back(claim);
    facts.memberships.push_back(
        {.member = claim.member,
         .asked = poll.times,
         .lineage = lineage(),
         .voters = static_cast<unsigned>(size()),
         .heard_from = claim.hears_leader ? std::nullopt : std::optional(contacts(member))});
    auto position = probes::raft_position(claim, lineage(), voters_[member].position);
    position.link = follows(member) ? Link::up : Link::down;
    facts.positions.push_back(position);
    if (!leads) return;

    for (Index other = 0; other < size(); ++other) {
      position.member = endpoint(other);
      position.role = Role::replica;
      position.position = voters_[other].position;
      position.link = follows(other) ? Link::up : Link::unknown;
      if (other != member) facts.positions.push_back(position);
    }
    check_write(poll, claim.member);
  }

  std::optional<Index> leader_ = 0;
  int leaderless_ = 0;
  std::uint64_t term_ = 1, committed_ = 1000;
  std::vector<Voter> voters_{size(), Voter{.position = committed_}};
};

/// Each node is a controller and a broker. The active controller also leads the topic and the groups.
class KafkaCluster : public RaftCluster {
 public:
  KafkaCluster(const Environment& environment, Index number)
      : RaftCluster(environment, number), consumers_(environment, number) {}

  Harms advance() override {
    auto out = RaftCluster::advance();
    out.set(Harm::shards_offline, offline_shards() > 0);
    out.set(Harm::more_shards_offline, offline_shards() > 1);
    out.set(Harm::shards_degraded, has(FaultKind::shards_degraded));
    consumers_.step(!out.has(Harm::outage), out);
    return out;
  }

  std::vector<Activity> activities() const override { return consumers_.activities(); }

  Sight sight_of(Index daemon) const override {
    auto out = RaftCluster::sight_of(daemon);
    out.is_complete &= !has(FaultKind::partial_reply);
    for (const auto harm : {Harm::shards_offline, Harm::more_shards_offline, Harm::shards_degraded})
      out.decidable.set(harm, out.has_response && !lacks(Listing::partitions));
    // Each broker lists only the groups that it coordinates.
    if (reaches_leader(daemon) && !lacks(Listing::groups) && !lacks(Listing::log_ends))
      consumers_.reveal(out, out.is_complete);
    return out;
  }

  void respond(Poll& poll) const override {
    RaftCluster::respond(poll);
    auto& facts = poll.facts;
    facts.traits.failover_time.reset();
    if (!poll.only.empty()) return;
    for (Index member = 0; member < size(); ++member) connect(poll, member, broker(member), process(member));
    if (facts.responded.empty()) return;

    if (lacks(Listing::partitions)) {
      facts.warnings.push_back(gap(GapPart::partitions, GapReason::timeout, "cannot read the metadata"));
    } else {
      add_reading(poll, metric::kKafkaPartitionsLeaderless, offline_shards());
      add_reading(poll, metric::kKafkaPartitionsUnderMinIsr, has(FaultKind::shards_degraded) ? 1 : 0);
    }
    if (reaches_leader(poll.daemon)) {
      describe_consumers(poll, broker(*leader()));
    } else if (facts.unanswered.empty()) {
      facts.warnings.push_back(gap(GapPart::consumer_groups, GapReason::unavailable, "no coordinator"));
    }
  }

 private:
  std::string broker(Index member) const { return address(member, 9092); }
  bool lacks(Listing listing) const { return has(FaultKind::partial_reply, std::to_underlying(listing)); }
  int offline_shards() const {
    return (has(FaultKind::shards_offline, 0) ? 1 : 0) + (has(FaultKind::shards_offline, 1) ? 1 : 0);
  }

  void describe_consumers(Poll& poll, const std::string& coordinator) const {
    if (lacks(Listing::groups) || lacks(Listing::log_ends)) {
      poll.facts.unanswered.push_back(
          {.member = coordinator,
           .asked = {poll.times.sent, poll.deadline},
           .error = Error(ErrorKind::timeout, "deadline exceeded").at(ErrorStep::request)});
    }
    if (!lacks(Listing::groups)) consumers_.describe_groups(poll, coordinator, !lacks(Listing::log_ends));
  }

  Consumers consumers_;
};

}  // namespace

std::unique_ptr<Cluster> make_raft_cluster(const Environment& environment, Index number) {
  if (environment.scenario().clusters[number].system == System::kafka)
    return std::make_unique<KafkaCluster>(environment, number);
  return std::make_unique<RaftCluster>(environment, number);
}

}  // namespace qw::sim
