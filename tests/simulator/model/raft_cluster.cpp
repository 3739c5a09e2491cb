#include <array>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/raft.hpp"
#include "tests/simulator/model/cluster.hpp"

namespace qw::sim {
namespace {

class RaftCluster : public Cluster {
 public:
  using Cluster::Cluster;

  Harms step() override {
    if (leader_ && !has_majority(*leader_)) leader_.reset();
    leaderless_ = leader_ ? 0 : leaderless_ + 1;
    if (leader_ ? should_hand_over(*leader_) : leaderless_ > kElectionTime) elect();

    Harms out;
    out.set(Harm::outage, !leader_ || has(FaultKind::disk_full));
    if (!out.has(Harm::outage)) committed_ += 10;
    for (Index member = 0; member < size(); ++member) {
      if (follows(member)) voters_[member] = {.term = term_, .position = committed_};
      out.set(Harm::lagging, voters_[member].position < committed_);
    }
    return out;
  }

  void respond(Poll& poll) const override {
    poll.facts.traits = probes::raft_traits(std::chrono::seconds(1));
    poll.facts.traits.election_timeout = std::chrono::seconds(1);
    for (Index member = 0; member < size(); ++member) {
      if (connect(poll, member, endpoint(member), process(member))) describe_voter(poll, member);
    }
  }

 protected:
  std::optional<Index> leader() const { return leader_; }
  std::uint64_t committed() const { return committed_; }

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
                                .tenure = {.lineage = id().name, .epoch = voters_[member].term, .token = ""},
                                .follows = follows(member) ? std::optional(endpoint(*leader_)) : std::nullopt,
                                .names_leader = true,
                                .hears_leader = !leads && follows(member),
                                .campaigning = !follows(member)};
    auto& facts = poll.facts;
    facts.claims.push_back(claim);
    facts.memberships.push_back(
        {.member = claim.member,
         .asked = poll.times,
         .lineage = id().name,
         .voters = static_cast<unsigned>(size()),
         .heard_from = claim.hears_leader ? std::nullopt : std::optional(contacts(member))});
    auto position = probes::raft_position(claim, id().name, voters_[member].position);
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
  using RaftCluster::RaftCluster;

  Harms step() override {
    auto out = RaftCluster::step();
    out.set(Harm::shards_offline, has(FaultKind::shards_offline));
    out.set(Harm::shards_degraded, has(FaultKind::shards_degraded));
    for (Index group = 0; group < consumed_.size(); ++group) {
      if (leader() && !has(FaultKind::consumer_stopped, group)) consumed_[group] = committed();
    }
    out.set(Harm::first_consumer_stopped, consumed_[0] < committed());
    out.set(Harm::second_consumer_stopped, consumed_[1] < committed());
    return out;
  }

  Sight sight_of(Index daemon) const override {
    auto out = Cluster::sight_of(daemon);
    for (const auto harm : {Harm::shards_offline, Harm::shards_degraded})
      out.decidable.set(harm, out.has_response && !lacks(Listing::partitions));
    for (const auto harm : {Harm::first_consumer_stopped, Harm::second_consumer_stopped})
      out.decidable.set(harm, reaches_leader(daemon) && !lacks(Listing::groups) && !lacks(Listing::log_ends));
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
      add_reading(poll, metric::kKafkaPartitionsLeaderless, has(FaultKind::shards_offline));
      add_reading(poll, metric::kKafkaPartitionsUnderMinIsr, has(FaultKind::shards_degraded));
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
  bool reaches_leader(Index daemon) const { return leader() && responds_to(daemon, *leader()); }

  void describe_consumers(Poll& poll, const std::string& coordinator) const {
    if (lacks(Listing::groups) || lacks(Listing::log_ends)) {
      poll.facts.unanswered.push_back(
          {.member = coordinator,
           .asked = {poll.times.sent, poll.deadline},
           .error = Error(ErrorKind::timeout, "deadline exceeded").at(ErrorStep::request)});
    }
    if (lacks(Listing::groups)) return;
    for (Index number = 0; number < consumed_.size(); ++number) {
      const bool is_running = !has(FaultKind::consumer_stopped, number);
      auto& group = poll.facts.groups.emplace_back();
      group.name = "g" + std::to_string(number);
      group.asked = poll.times;
      group.coordinator = coordinator;
      group.state = is_running ? ConsumerState::stable : ConsumerState::empty;
      group.members = is_running ? 1 : 0;
      group.topics.push_back(
          {.topic = "orders", .commits = {{.committed = consumed_[number]}}, .assigned = {}});
      if (is_running) group.topics.back().assigned = {0};
    }
    auto& topic = poll.facts.topics.emplace_back();
    topic.topic = "orders";
    auto& log = topic.partitions.emplace_back();
    log.asked_end = {poll.times.received, poll.times.received};
    log.start = 0;
    if (!lacks(Listing::log_ends)) log.end = log.stable_end = committed();
  }

  std::array<std::uint64_t, 2> consumed_{committed(), committed()};
};

}  // namespace

std::unique_ptr<Cluster> make_raft_cluster(const Environment& environment, Index number) {
  if (environment.scenario().clusters[number].system == System::kafka)
    return std::make_unique<KafkaCluster>(environment, number);
  return std::make_unique<RaftCluster>(environment, number);
}

}  // namespace qw::sim
