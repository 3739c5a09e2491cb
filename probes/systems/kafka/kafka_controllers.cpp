#include "probes/systems/kafka/kafka_controllers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/systems/kafka/kafka_voters.hpp"
#include "probes/systems/kafka/wire/kafka_cluster.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

struct KafkaControllers::Said {
  const Controller* controller = nullptr;
  std::optional<Unanswered> trouble;
  std::optional<kafka::DescribeQuorumReply> quorum;  // without its nodes
  std::map<std::int32_t, std::string> addresses;     // of voters, as they tell each other
  RequestTimes quorum_asked;
  std::optional<kafka::QuorumView> view;
};

KafkaControllers::KafkaControllers(const KafkaAccess& access, const std::vector<net::HostPort>& members,
                                   Nanoseconds fetch_timeout, const ProbeMemory& memory)
    : clock_(access.clock), fetch_timeout_(fetch_timeout) {
  for (const auto& member : members)
    controllers_.push_back(std::make_unique<Controller>(member.print(), access.connect(member), memory));
}

bool KafkaControllers::include(const Question& question) const {
  return std::ranges::any_of(
      controllers_, [&question](const auto& controller) { return question.includes(controller->name); });
}

Task<Facts> KafkaControllers::ask(Question question, SteadyTime deadline) {
  const bool second_look = !question.only.empty();
  std::vector<Task<Said>> tasks;
  for (const auto& controller : controllers_) {
    if (question.includes(controller->name)) tasks.push_back(ask_one(*controller, second_look, deadline));
  }
  auto all_said = co_await async::all(std::move(tasks));
  for (const auto& said : all_said) {
    if (said.quorum && said.quorum->error == kafka::ErrorCode::none) learn_voters(said);
  }
  Facts facts;
  for (const auto& said : all_said) add_facts(said, facts);
  if (!knows_voters_ && !second_look) add_listed_voters(facts);
  if (question.risks) facts.requirements.push_back(majority(all_said));
  co_return facts;
}

/// Both questions in one write: what one of them says, the other one confirms.
Task<KafkaControllers::Said> KafkaControllers::ask_one(Controller& controller, bool second_look,
                                                       SteadyTime deadline) {
  Said said;
  said.controller = &controller;
  const SteadyTime since = clock_.steady();
  // The controller may return in another cluster, and cannot report that while it is starting.
  if (!controller.connection.is_open()) controller.cluster_id.clear();
  auto done = co_await controller.connection.open(deadline);
  if (done && !second_look && controller.cluster_id.empty())
    done = co_await query_cluster(controller, deadline);
  if (done && !controller.connection.version(kafka::Api::describe_quorum))
    done = fail_at(ErrorStep::request,
                   Error(ErrorKind::protocol, "not a KRaft controller: DescribeQuorum is not supported"));
  if (done) {
    std::vector<KafkaRequest> requests;
    requests.push_back(controller.connection.prepare(kafka::DescribeQuorumRequest()));
    if (controller.connection.version_of<kafka::QuorumViewRequest>())
      requests.push_back(controller.connection.prepare(kafka::QuorumViewRequest()));
    const KafkaTake take = [&said](std::size_t i, const KafkaReply& reply) -> Result<void> {
      if (i == 0) {
        auto read = kafka::DescribeQuorumReply::read(reply.body, reply.version);
        if (!read) return std::unexpected(read.error());
        for (const auto& node : read->nodes)
          said.addresses[node.id] = net::HostPort{sanitize(node.host), node.port}.print();
        read->nodes.clear();  // they are views into the reply
        said.quorum = std::move(*read);
        said.quorum_asked = reply.asked;
      } else {
        auto read = kafka::QuorumView::read(reply.body, reply.version);
        if (!read) return std::unexpected(read.error());
        said.view = *read;
      }
      return {};
    };
    done = co_await controller.connection.exchange(std::move(requests), take, deadline);
  }
  if (!done) {
    // A claim whose second half is missing is no claim: the connection that broke may be all that went wrong.
    said.quorum.reset();
    said.view.reset();
    said.trouble = Unanswered{controller.name, {since, clock_.steady()}, done.error()};
  }
  co_return said;
}

/// Who goes by which id, and which cluster this is. Controllers before 3.7 cannot tell (KIP-919); then the
/// ids are learnt as their owners lead.
Task<Result<void>> KafkaControllers::query_cluster(Controller& controller, SteadyTime deadline) {
  if (!controller.connection.version(kafka::Api::describe_cluster)) co_return Result<void>();
  std::vector<KafkaRequest> requests;
  requests.push_back(controller.connection.prepare(kafka::DescribeClusterRequest()));
  const KafkaTake take = [this, &controller](std::size_t, const KafkaReply& reply) -> Result<void> {
    const auto read = kafka::DescribeClusterReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    if (read->error != kafka::ErrorCode::none) return {};
    controller.cluster_id = sanitize(read->cluster_id);
    for (const auto& node : read->nodes) {
      if (node.port <= 0 || node.port > 65535) continue;
      const auto port = static_cast<std::uint16_t>(node.port);
      const std::string address = net::HostPort{std::string(node.host), port}.print();
      for (const auto& known : controllers_) {
        if (known->name == address || known->connection.peer() == address) learn(node.id, known->name);
      }
    }
    return {};
  };
  co_return co_await controller.connection.exchange(std::move(requests), take, deadline);
}

void KafkaControllers::learn(std::int32_t id, std::string_view name) {
  if (id < 0) return;
  for (const auto& controller : controllers_) {
    if (controller->id->value == id) controller->id->value.reset();
    if (controller->name == name) controller->id->value = id;
  }
}

/// In a dynamic quorum, a controller is only an observer until it is added.
void KafkaControllers::learn_voters(const Said& leader) {
  knows_voters_ = true;
  learn(leader.quorum->leader, leader.controller->name);
  for (const auto& controller : controllers_) {
    if (controller->cluster_id != leader.controller->cluster_id) continue;
    auto& id = *controller->id;
    id.votes = !id.value || std::ranges::count(leader.quorum->voters, *id.value,
                                               &kafka::DescribeQuorumReply::Replica::id) > 0;
  }
}

/// Only a leader lists the voters. Without this count, the signals would take dead brokers for voters too.
void KafkaControllers::add_listed_voters(Facts& into) const {
  const auto has_failed = [&into](const std::string& name) {
    return std::ranges::count(into.unanswered, name, &Unanswered::member) > 0;
  };
  // Controllers report their IDs only to an account with Alter on the cluster. An unknown ID can therefore
  // belong to a listed controller that is down.
  const bool has_unidentified_failure = std::ranges::any_of(controllers_, [&](const auto& controller) {
    return !controller->id->value && has_failed(controller->name);
  });
  const bool may_have_leader = std::ranges::any_of(into.claims, [&](const LeadershipClaim& claim) {
    if (!claim.follows) return false;
    const bool is_listed = std::ranges::count(controllers_, *claim.follows, &Controller::name) > 0;
    return is_listed ? !has_failed(*claim.follows) : !has_unidentified_failure;
  });
  if (may_have_leader || into.claims.empty() || controllers_.size() < 3) return;
  const auto& claim = into.claims.front();
  into.memberships.push_back({.member = claim.member,
                              .asked = claim.asked,
                              .lineage = claim.tenure.lineage,
                              .voters = static_cast<unsigned>(controllers_.size())});
}

const KafkaControllers::Controller* KafkaControllers::find(std::int32_t id) const {
  const auto found =
      std::ranges::find_if(controllers_, [id](const auto& one) { return one->id->value == id; });
  return found == controllers_.end() ? nullptr : found->get();
}

std::string KafkaControllers::name_of(std::int32_t id) const {
  const auto* const known = find(id);
  return known ? known->name : fmt::format("controller {}", id);
}

void KafkaControllers::add_facts(const Said& said, Facts& into) const {
  if (said.trouble) {
    into.unanswered.push_back(*said.trouble);
    return;
  }
  const std::string& name = said.controller->name;
  LeadershipClaim claim;
  claim.member = name;
  claim.asked = said.quorum_asked;
  claim.names_leader = true;
  claim.votes = said.controller->id->votes;
  claim.tenure.lineage = said.controller->cluster_id;
  if (said.quorum->error == kafka::ErrorCode::none) {
    claim.claim = Claim::leader;
    claim.follows = name;
    if (said.quorum->leader_epoch >= 0)
      claim.tenure.epoch = static_cast<std::uint64_t>(said.quorum->leader_epoch);
    add_quorum(said, into);
  } else if (said.quorum->error != kafka::ErrorCode::not_leader_or_follower) {
    into.unanswered.push_back(
        {name, said.quorum_asked, kafka::to_error(said.quorum->error).within("DescribeQuorum")});
    return;
  } else if (!said.view || (said.view->error != kafka::ErrorCode::none &&
                            said.view->error != kafka::ErrorCode::not_leader_or_follower &&
                            said.view->error != kafka::ErrorCode::fenced_leader_epoch)) {
    // It does not lead, and does not say who does: that takes ClusterAction.
    claim.claim = Claim::not_leader;
    claim.names_leader = false;
  } else {
    // That it does not lead is of the first answer: it may have been elected before the second one.
    claim.claim = Claim::not_leader;
    // One that has resigned names itself until somebody else is elected (3.9.2), and leads no more.
    const bool itself = said.view->leader && name_of(*said.view->leader) == name;
    if (said.view->leader && !itself) claim.follows = name_of(*said.view->leader);
    if (said.view->error == kafka::ErrorCode::none) claim.tenure.epoch = kafka::QuorumViewRequest::kOldEpoch;
    if (said.view->epoch && *said.view->epoch >= 0)
      claim.tenure.epoch = static_cast<std::uint64_t>(*said.view->epoch);
  }
  into.round_trips.push_back({.member = name,
                              .method = "kafka",
                              .asked = said.quorum_asked,
                              .value = said.quorum_asked.received - said.quorum_asked.sent,
                              .error = std::nullopt});
  into.claims.push_back(std::move(claim));
}

/// What the leader says of the voters. Observers are brokers, which hold no vote and never lead.
void KafkaControllers::add_quorum(const Said& said, Facts& into) const {
  const std::string& name = said.controller->name;
  const std::string& lineage = said.controller->cluster_id;
  into.memberships.push_back({.member = name,
                              .asked = said.quorum_asked,
                              .lineage = lineage,
                              .voters = static_cast<unsigned>(said.quorum->voters.size()),
                              .learners = 0,
                              .heard_from = heard_from(*said.quorum)});
  warn_of_strangers(said, into);
  for (const auto& voter : said.quorum->voters) {
    if (voter.log_end < 0) continue;
    ReplicaPosition position;
    position.member = name_of(voter.id);
    position.reported_by = name;
    position.asked = said.quorum_asked;
    position.role = voter.id == said.quorum->leader ? Role::leader : Role::replica;
    position.lineage = lineage;
    position.position = static_cast<std::uint64_t>(voter.log_end);
    position.unit = PositionUnit::entries;
    into.positions.push_back(std::move(position));
  }
}

/// The leader gives the present as its own last fetch, so that its clock is compared with itself.
std::optional<unsigned> KafkaControllers::heard_from(const kafka::DescribeQuorumReply& quorum) const {
  const auto own = std::ranges::find(quorum.voters, quorum.leader, &kafka::DescribeQuorumReply::Replica::id);
  if (own == quorum.voters.end() || own->last_fetch_ms < 0) return std::nullopt;
  const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(fetch_timeout_).count();
  return static_cast<unsigned>(std::ranges::count_if(quorum.voters, [&](const auto& voter) {
    return voter.last_fetch_ms >= 0 && voter.last_fetch_ms > own->last_fetch_ms - timeout;
  }));
}

Requirement KafkaControllers::majority(std::span<const Said> replies) const {
  const auto leader = std::ranges::find_if(replies, [](const Said& reply) {
    return reply.quorum && reply.quorum->error == kafka::ErrorCode::none;
  });
  if (leader == replies.end()) return unverified(risk::kQuorum, "no active controller responds", "");
  const auto& quorum = *leader->quorum;
  const auto is_current = [&](const auto& voter) { return is_current_voter(voter, quorum, fetch_timeout_); };

  std::vector<RequiredMember> voters;
  for (const auto& voter : quorum.voters) {
    const auto current = find(voter.id) ? Readiness::ready : Readiness::unknown;
    voters.push_back({name_of(voter.id), is_current(voter) ? current : Readiness::behind});
  }
  // Before 3.7, a follower does not report its ID. If all voters are current, their order does not matter.
  if (voters.size() == controllers_.size() && std::ranges::all_of(quorum.voters, is_current)) {
    for (const auto& controller : controllers_) {
      const auto unnamed = std::ranges::find(voters, Readiness::unknown, &RequiredMember::readiness);
      if (!controller->id->value && unnamed != voters.end()) *unnamed = {controller->name, Readiness::ready};
    }
  }
  return majority_of(std::move(voters), "", "KRaft");
}

/// Voters that nobody has configured are asked by nobody: what they believe is not known.
void KafkaControllers::warn_of_strangers(const Said& said, Facts& into) const {
  std::vector<std::string> strangers;
  for (const auto& voter : said.quorum->voters) {
    if (find(voter.id)) continue;
    const auto address = said.addresses.find(voter.id);
    strangers.push_back(name_of(voter.id) +
                        (address == said.addresses.end() ? "" : " at " + address->second));
  }
  // Some of them may be configured ones that have not told their ids yet.
  const auto nameless = static_cast<std::size_t>(
      std::ranges::count_if(controllers_, [](const auto& one) { return !one->id->value; }));
  report_unlisted_voters(std::move(strangers), nameless, into.warnings, "controllers");
}

}  // namespace qw::probes
