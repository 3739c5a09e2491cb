#include "probes/systems/etcd/etcd_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "daemon/core/base/http_date.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/connections/http_timing.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/members/raft.hpp"
#include "probes/systems/etcd/etcd_refusals.hpp"

namespace qw::probes {

const MetricFamily kMemberInfo{.name = "quorumwatch_member_info",
                               .type = MetricType::gauge,
                               .help =
                                   "Always 1. Labels give the member's version and the source of its "
                                   "leadership claim. Only the source debug_vars includes the current term.",
                               .labels = "member version claim_source"};

namespace {

/// etcd's own default.
constexpr Nanoseconds kElectionTimeout = std::chrono::seconds(1);
/// Longer than the longest heartbeat interval that etcd accepts, which is 10 s.
constexpr Nanoseconds kLongestPeerPause = std::chrono::seconds(15);
/// Beyond it, what members said of their clusters is learnt anew.
constexpr std::size_t kMostClusters = 4096;
/// The alarms of 3.4 to 3.7; exported as 0 too, so that a rule on them has something to look at.
constexpr std::array<std::string_view, 2> kAlarms{"NOSPACE", "CORRUPT"};

std::string print_lineage(std::uint64_t cluster) {
  return cluster == 0 ? "" : fmt::format("{:016x}", cluster);
}

std::vector<std::string> print_all(const std::vector<net::HostPort>& members) {
  std::vector<std::string> names;
  for (const auto& member : members) names.push_back(member.print());
  return names;
}

RequestTimes asked_of(const net::HttpReply& reply) {
  return {.sent = reply.sent, .received = reply.received};
}

/// "http://10.0.0.1:2379" as the address that it names; nothing for unix sockets and the like.
std::optional<net::HostPort> address_of(std::string_view url) {
  const auto scheme = url.find("://");
  if (scheme == std::string_view::npos) return std::nullopt;
  url.remove_prefix(scheme + 3);
  auto parsed = net::HostPort::parse(url.substr(0, url.find('/')));
  if (!parsed) return std::nullopt;
  return *parsed;
}

Link link_of(wire::EtcdSending sending) {
  const bool up = sending == wire::EtcdSending::replicate || sending == wire::EtcdSending::snapshot;
  return up ? Link::up : Link::unknown;
}

}  // namespace

EtcdCluster::EtcdCluster(std::vector<net::HostPort> members, bool found, const Times& times,
                         std::string clock_profile, const ProbeMemory& memory)
    : times_(times),
      clock_profile_(std::move(clock_profile)),
      same_(print_all(members), found, memory),
      known_(memory.keep<Known>()) {
  for (const auto& address : members) members_.push_back(memory.keep<Member>(address.print(), address));
}

Facts EtcdCluster::read(std::vector<EtcdAnswer> answers, bool second_look) {
  Facts facts;
  // The names are kept by ID, so they outlast their members.
  std::erase_if(known_->names, [this](const auto& entry) {
    return std::ranges::find(members_, entry.second, &Member::name) == members_.end();
  });
  learn_clusters(answers);
  std::vector<EtcdAnswer> good;
  for (auto& answer : answers) {
    if (auto problem = identify(answer)) {
      facts.unanswered.push_back(
          {.member = name(answer.index), .asked = answer.asked, .error = problem->at(ErrorStep::request)});
    } else {
      facts.responded.push_back({name(answer.index)});
      good.push_back(std::move(answer));
    }
  }
  learn(good);
  facts.traits = traits();
  for (const auto& answer : good) {
    add_claim(answer, facts);
    add_timing(answer, facts);
    if (second_look) continue;
    add_positions(answer, facts);
    add_membership(answer, facts);
  }
  if (!second_look) {
    add_hearing(good, facts);
    add_readings(good, facts);
    facts.warnings = explain_what_is_missing(good, *this);
    const auto has_list = [](const EtcdAnswer& answer) { return answer.members.value.has_value(); };
    const auto told = std::ranges::find_if(good, has_list);
    if (told != good.end()) warn_of_members(*told->members.value, good, facts);
    const auto knows_more = [this](const EtcdAnswer& answer) {
      return answer.vars.value && answer.vars.value->progress.size() > size();
    };
    if (told == good.end() && std::ranges::any_of(good, knows_more)) {
      facts.warnings.push_back(
          hint("the leader reports more members than are configured, and each is counted as a voter: add "
               "them to 'members', or set 'peer_port' to identify them and detect learners"));
    }
    if (good.empty()) facts.warnings.insert(facts.warnings.end(), unlisted_.begin(), unlisted_.end());
  }
  same_.join(facts);
  return facts;
}

void EtcdCluster::add_requirements(std::span<const EtcdAnswer> answers, Facts& facts) const {
  const auto* const keeper = find_keeper(facts);
  if (!keeper) return;
  const auto& answer =
      *std::ranges::find(answers, keeper->member, [this](const auto& one) { return name(one.index); });
  if (!answer.members.value) {
    // After a failed login, this is the error of the login.
    const auto& error = answer.status.error;
    const bool is_refused = answer.status.replied && error &&
                            (error->kind() == ErrorKind::rejected || answer.status.reply.status == 404 ||
                             answer.status.refuses_common_name);
    facts.requirements.push_back(
        unverified(risk::kQuorum, "the member list cannot be read, so the voters are unknown",
                   is_refused ? "set 'username' if authentication is enabled, or else 'peer_port'" : ""));
    return;
  }

  std::vector<RequiredMember> voters;
  for (const auto& listed : answer.members.value->members) {
    if (listed.learner) continue;
    auto& voter = voters.emplace_back(RequiredMember{name_of(listed.id)});
    const auto address = listed.client_urls.empty() ? std::nullopt : address_of(listed.client_urls.front());
    if (address && !known_->names.contains(listed.id))
      voter = {sanitize(address->print()), Readiness::unknown};
    const auto is_lost = [&listed](const wire::EtcdProgress& peer) {
      return peer.id == listed.id && peer.sending == wire::EtcdSending::probe;
    };
    if (answer.vars.value && std::ranges::any_of(answer.vars.value->progress, is_lost) &&
        std::ranges::count(facts.unanswered, voter.member, &Unanswered::member) > 0)
      voter.readiness = Readiness::down;
  }
  facts.requirements.push_back(majority_of(std::move(voters)));
}

/// Only status and the member list name the cluster; what one member says of it goes for all that it lists.
void EtcdCluster::learn_clusters(std::span<const EtcdAnswer> answers) {
  if (known_->clusters.size() > kMostClusters) known_->clusters.clear();
  for (const auto& answer : answers) {
    if (const auto& status = answer.status.value) known_->clusters[status->member_id] = status->cluster_id;
    const auto& list = answer.members.value;
    for (std::size_t i = 0; list && i < list->members.size(); ++i) {
      known_->clusters[list->members[i].id] = list->cluster_id;
    }
  }
}

/// Finds out which member of which cluster answered.
std::optional<Error> EtcdCluster::identify(const EtcdAnswer& answer) {
  auto& member = *members_[answer.index];
  const auto& vars = answer.vars.value;
  const auto& status = answer.status.value;
  const auto& list = answer.members.value;
  if (!vars && !status) return explain_silence(answer);
  if (vars) member.has_shown_vars = true;

  Identity said;
  if (status) {
    said = {.cluster = status->cluster_id, .member = status->member_id};
  } else if (list && list->member_id != 0) {
    said = {.cluster = list->cluster_id, .member = list->member_id};
  } else {
    const auto cluster = known_->clusters.find(vars->id);
    said = {.cluster = cluster == known_->clusters.end() ? 0 : cluster->second, .member = vars->id};
  }
  if (vars && said.member != vars->id) {
    return Error(ErrorKind::protocol,
                 "different members respond at this address, which suggests a load balancer");
  }
  member.identity = said;
  same_.observe(member.name, fmt::format("{:x}/{:x}", said.cluster, said.member));
  if (vars) {
    member.times = {.election_timeout = vars->election_timeout,
                    .heartbeat_interval = vars->heartbeat_interval};
  }
  return std::nullopt;
}

/// Names and learners, so that ids can be turned into configured names even of members that do not answer.
void EtcdCluster::learn(std::span<const EtcdAnswer> answers) {
  for (const auto& answer : answers) {
    auto& member = *members_[answer.index];
    member.commit = answer.vars.value ? answer.vars.value->commit : answer.status.value->commit;
    std::erase_if(known_->names, [&](const auto& entry) { return entry.second == member.name; });
    known_->names[member.identity->member] = same_.representative(member.name);
  }
  const auto has_list = [](const EtcdAnswer& answer) { return answer.members.value.has_value(); };
  if (std::ranges::any_of(answers, has_list)) known_->learners.clear();
  for (const auto& answer : answers) {
    if (answer.status.value && answer.status.value->learner)
      known_->learners.insert(answer.status.value->member_id);
    if (!answer.members.value) continue;
    for (const auto& listed : answer.members.value->members) {
      if (listed.learner) known_->learners.insert(listed.id);
      if (known_->names.contains(listed.id)) continue;
      for (const auto& url : listed.client_urls) {
        const auto address = address_of(url);
        const auto here = [&](const auto& member) { return !member->identity && member->address == address; };
        const auto found = std::ranges::find_if(members_, here);
        if (address && found != members_.end()) known_->names[listed.id] = (*found)->name;
      }
    }
  }
}

std::string EtcdCluster::name_of(std::uint64_t id) const {
  const auto found = known_->names.find(id);
  return found == known_->names.end() ? fmt::format("id:{:x}", id) : found->second;
}

/// How far a member is known to have got of which the leader tells. A new leader says 0 of everybody who has
/// not acknowledged anything to it yet, above all of its dead predecessor. What the member itself has said
/// counts then: raft takes back nothing that is committed. Nothing: nobody knows.
std::optional<std::uint64_t> EtcdCluster::reached(const Identity& peer, std::uint64_t match) const {
  std::optional<std::uint64_t> reached;
  if (match > 0) reached = match;
  for (const auto& member : members_) {
    if (member->identity == peer) reached = std::max(reached, member->commit);
  }
  return reached;
}

void EtcdCluster::add_claim(const EtcdAnswer& answer, Facts& facts) const {
  const auto& member = *members_[answer.index];
  LeadershipClaim claim;
  claim.member = member.name;
  claim.names_leader = true;
  claim.tenure.lineage = print_lineage(member.identity->cluster);
  claim.votes = claim.may_lead = !known_->learners.contains(member.identity->member);
  std::uint64_t lead = 0;
  if (const auto& vars = answer.vars.value) {
    claim.asked = asked_of(answer.vars.reply);
    claim.claim = vars->state == wire::EtcdState::leader ? Claim::leader : Claim::not_leader;
    claim.tenure.epoch = vars->term;
    claim.campaigning =
        vars->state == wire::EtcdState::candidate || vars->state == wire::EtcdState::pre_candidate;
    claim.handing_over = vars->lead_transferee != 0;
    lead = vars->lead;
  } else {
    // The term of status is that of the last applied entry. As an epoch it would make a new leader, before
    // its first entry is applied, a second leader of its predecessor's term (measured in 3 of 12 partitions).
    // As a part of the token it still tells tenures of one member apart, and no two members ever share one.
    const auto& status = *answer.status.value;
    claim.asked = asked_of(answer.status.reply);
    claim.claim = status.leader == status.member_id ? Claim::leader : Claim::not_leader;
    if (claim.claim == Claim::leader)
      claim.tenure.token = fmt::format("{:x}/{}", status.member_id, status.applied_term);
    lead = status.leader;
  }
  if (lead != 0) claim.follows = name_of(lead);
  // A follower that hears nothing for an election time-out follows nobody any more. A learner goes on.
  claim.hears_leader = claim.claim == Claim::not_leader && lead != 0 && claim.votes;
  facts.claims.push_back(std::move(claim));
}

void EtcdCluster::add_positions(const EtcdAnswer& answer, Facts& facts) const {
  const auto& vars = answer.vars.value;
  const auto& claim = facts.claims.back();  // of the same answer
  // Members of one configuration count in one log until they say otherwise.
  auto own = raft_position(claim, claim.tenure.lineage.empty() ? "not told" : claim.tenure.lineage,
                           vars ? vars->commit : answer.status.value->commit);
  own.link = claim.follows ? Link::up : Link::down;
  facts.positions.push_back(own);
  if (!vars || claim.claim != Claim::leader) return;
  for (const auto& peer : vars->progress) {
    if (peer.id == vars->id) continue;
    const auto position =
        reached({.cluster = members_[answer.index]->identity->cluster, .member = peer.id}, peer.match);
    if (!position) continue;
    ReplicaPosition told = own;
    told.member = name_of(peer.id);
    told.role = Role::replica;
    told.position = *position;
    told.link = link_of(peer.sending);
    facts.positions.push_back(std::move(told));
  }
}

/// The shortest exchange says most about the network and bounds the clock best.
void EtcdCluster::add_timing(const EtcdAnswer& answer, Facts& facts) const {
  const net::HttpReply* shortest = nullptr;
  const net::HttpReply* dated = nullptr;
  const auto shorter = [](const net::HttpReply& a, const net::HttpReply* b) {
    return b == nullptr || a.received - a.sent < b->received - b->sent;
  };
  const auto consider = [&](const auto& exchange) {
    if (!exchange.replied) return;
    if (shorter(exchange.reply, shortest)) shortest = &exchange.reply;
    if (parse_http_date(exchange.reply.date) && shorter(exchange.reply, dated)) dated = &exchange.reply;
  };
  consider(answer.vars);
  consider(answer.status);
  consider(answer.members);
  facts.round_trips.push_back(round_trip_of(name(answer.index), *shortest));
  if (answer.clock.value) {
    const auto& reply = answer.clock.reply;
    facts.clocks.push_back({.member = name(answer.index),
                            .source = "etcd_probing",
                            .asked = asked_of(reply),
                            .local_sent = reply.wall_sent,
                            .local_received = reply.wall_received,
                            .remote = *answer.clock.value,
                            .resolution = Nanoseconds(1)});
  }
  if (dated) facts.clocks.push_back(*clock_of(name(answer.index), *dated));
}

void EtcdCluster::add_membership(const EtcdAnswer& answer, Facts& facts) const {
  if (!answer.members.value) return;
  const auto& list = *answer.members.value;
  const auto learners = std::ranges::count_if(list.members, &wire::EtcdMember::learner);
  facts.memberships.push_back(
      {.member = name(answer.index),
       .asked = asked_of(answer.members.reply),
       .lineage = print_lineage(list.cluster_id),
       .voters = static_cast<unsigned>(list.members.size() - static_cast<std::size_t>(learners)),
       .learners = static_cast<unsigned>(learners)});
}

/// etcd 3.4 closes an idle connection after 5 s, but 3.6 reports a frozen peer as active indefinitely.
/// `voters` are the IDs that `confirmed` does not include.
void EtcdCluster::add_traffic(const EtcdAnswer& answer, unsigned confirmed,
                              const std::set<std::uint64_t>& voters, Facts& facts) const {
  // Peers reply to a leader's heartbeats and to a candidate's requests for votes. Followers of one leader
  // send each other nothing.
  const bool expects_replies =
      answer.vars.value->lead == 0 || answer.vars.value->state == wire::EtcdState::leader;
  PeerTraffic traffic{.member = std::string(same_.representative(name(answer.index))),
                      .asked = asked_of(answer.peers.reply),
                      .confirmed = confirmed,
                      .longest_pause = kLongestPeerPause};
  for (const auto& peer : *answer.peers.value) {
    traffic.connections.push_back({.adds_voter = voters.contains(peer.id),
                                   .peer = fmt::format("{:x}", peer.id),
                                   .received = expects_replies ? peer.received_bytes.value_or("") : ""});
  }
  facts.peer_traffic.push_back(std::move(traffic));
}

/// How many voters the leader hears from. Those that follow it do; of the others it tells with whom it is
/// connected. Without a list of members its progress has them, learners included. Where the leader is not
/// asked or does not answer, each voter tells with whom it is connected.
void EtcdCluster::add_hearing(std::span<const EtcdAnswer> answers, Facts& facts) {
  known_->sees_leader = false;
  for (const auto& answer : answers) {
    const auto& vars = answer.vars.value;
    if (!vars || vars->state != wire::EtcdState::leader) continue;
    known_->sees_leader = true;
    std::set<std::uint64_t> silent;
    unsigned voters = 0;
    for (const auto& peer : vars->progress) {
      if (known_->learners.contains(peer.id)) continue;
      ++voters;
      if (peer.id != vars->id) silent.insert(peer.id);
    }
    for (const auto& other : answers) {
      const auto& said = other.vars.value;
      if (said && said->lead == vars->id && said->term == vars->term) silent.erase(said->id);
    }
    known_->wants_peers = !silent.empty();
    std::optional<unsigned> heard_from;
    if (silent.empty()) heard_from = voters;
    if (answer.peers.value) add_traffic(answer, voters - static_cast<unsigned>(silent.size()), silent, facts);

    const auto listed = std::ranges::find(facts.memberships, name(answer.index), &Membership::member);
    if (listed != facts.memberships.end()) {
      listed->heard_from = heard_from;
    } else {
      facts.memberships.push_back({.member = name(answer.index),
                                   .asked = asked_of(answer.vars.reply),
                                   .lineage = print_lineage(members_[answer.index]->identity->cluster),
                                   .voters = voters,
                                   .learners = static_cast<unsigned>(vars->progress.size()) - voters,
                                   .heard_from = heard_from});
    }
  }
  if (known_->sees_leader) return;
  known_->wants_peers = true;
  for (const auto& answer : answers) {
    if (!answer.vars.value || !answer.peers.value) continue;
    std::set<std::uint64_t> voters;
    for (const auto& peer : *answer.peers.value) {
      if (!known_->learners.contains(peer.id)) voters.insert(peer.id);
    }
    add_traffic(answer, 1, voters, facts);
  }
}

void EtcdCluster::add_readings(std::span<const EtcdAnswer> answers, Facts& facts) const {
  std::set<std::pair<std::string, std::string>> raised;
  bool anybody_said = false;
  const auto raise_for_all = [&](std::string_view alarm) {
    for (const auto& [id, member] : known_->names) raised.emplace(member, alarm);
  };
  for (const auto& answer : answers) {
    const auto& status = answer.status.value;
    anybody_said |= status || answer.alarms;
    if (answer.alarms) std::ranges::for_each(*answer.alarms, raise_for_all);
    if (!status) continue;
    for (const auto& alarm : status->alarms) {
      if (alarm.member_id == 0) {
        raise_for_all(alarm.alarm);
      } else {
        raised.emplace(name_of(alarm.member_id), alarm.alarm);
      }
    }
    facts.readings.push_back({.family = &kMemberInfo,
                              .labels = {{"member", name(answer.index)},
                                         {"version", status->version},
                                         {"claim_source", answer.vars.value ? "debug_vars" : "status"}},
                              .value = 1});
  }
  // Every member knows the alarms of all.
  if (!anybody_said) return;
  std::set<std::pair<std::string, std::string>> known = raised;
  for (const auto& [id, member] : known_->names) {
    for (const auto alarm : kAlarms) known.emplace(member, alarm);
  }
  for (const auto& alarm : known) {
    facts.readings.push_back({.family = &kAlarmActive,
                              .labels = {{"member", alarm.first}, {"alarm", alarm.second}},
                              .value = raised.contains(alarm) ? 1.0 : 0.0});
  }
}

/// Members that the cluster lists and nobody asks, and those that are asked and that it lists no more.
void EtcdCluster::warn_of_members(const wire::EtcdMembers& list, std::span<const EtcdAnswer> answers,
                                  Facts& facts) {
  unlisted_.clear();
  std::vector<std::string> voters, learners;
  for (const auto& listed : list.members) {
    if (known_->names.contains(listed.id)) continue;
    const auto address = listed.client_urls.empty() ? std::nullopt : address_of(listed.client_urls.front());
    (listed.learner ? learners : voters)
        .push_back(address ? sanitize(address->print()) : fmt::format("id:{:x}", listed.id));
  }
  std::size_t strangers = 0;  // configured and never met: they may be the same under other addresses
  for (std::size_t i = 0; i < members_.size(); ++i) {
    const auto& member = *members_[i];
    const auto has_its_name = [&](const auto& entry) { return entry.second == member.name; };
    if (!member.identity) strangers += std::ranges::none_of(known_->names, has_its_name) ? 1 : 0;
    const bool answered = std::ranges::find(answers, i, &EtcdAnswer::index) != answers.end();
    if (!member.identity || answered || member.identity->cluster != list.cluster_id) continue;
    if (std::ranges::find(list.members, member.identity->member, &wire::EtcdMember::id) !=
        list.members.end()) {
      continue;
    }
    facts.warnings.push_back(
        hint("the cluster no longer lists this member: remove it from 'members'", member.name));
  }
  report_unlisted_voters(std::move(voters), strangers, unlisted_);
  if (learners.size() > strangers)
    unlisted_.push_back(
        hint("the cluster has learners that are not probed: add " + name_some(learners) + " to 'members'"));
  facts.warnings.insert(facts.warnings.end(), unlisted_.begin(), unlisted_.end());
}

/// As configured, or of the slowest member.
std::optional<Nanoseconds> EtcdCluster::longest(std::optional<Nanoseconds> Times::* time) const {
  if (times_.*time) return times_.*time;
  std::optional<Nanoseconds> longest;
  for (const auto& member : members_) longest = std::max(longest, member->times.*time);
  return longest;
}

/// A deposed raft leader cannot commit. It steps down, and a new one is elected, within about two election
/// time-outs.
Traits EtcdCluster::traits() const {
  const auto election = longest(&Times::election_timeout);
  auto traits = raft_traits(election.value_or(kElectionTimeout));
  if (!election) traits.failover_time.reset();
  // A margin is not computed from a guess. No command line shows that a time-out has its default: it may be
  // set in the environment or in a file.
  traits.election_timeout = election;
  traits.heartbeat_interval = longest(&Times::heartbeat_interval);
  traits.clock_profile = clock_profile_;
  return traits;
}

}  // namespace qw::probes
