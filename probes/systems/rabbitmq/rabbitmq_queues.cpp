#include "probes/systems/rabbitmq/rabbitmq_queues.hpp"

#include <fmt/format.h>
#include "daemon/base/stable_sort.hpp"
#include "daemon/net/url.hpp"
#include "probes/common/raft.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kRabbitmqDropped{"quorumwatch_rabbitmq_dropped_messages", MetricType::gauge,
                                    "About so many messages reached the delivery limit of a queue without a "
                                    "dead-letter exchange, by the broker's counters; absent where none did.",
                                    "topic"};
const MetricFamily kRabbitmqHidden{"quorumwatch_rabbitmq_hidden_virtual_hosts", MetricType::gauge,
                                   "Virtual hosts whose queues the user may not see.", ""};

namespace {

constexpr std::uint64_t kMostPages = 40;
/// Each costs a request, which asks all its members.
constexpr std::size_t kMostReplicated = 20;

std::string member_named(const RabbitmqQueues::Nodes& nodes, const std::string& node) {
  const auto known = nodes.members.find(node);
  return known == nodes.members.end() ? node : known->second;
}

std::uint64_t beyond(std::uint64_t all, std::uint64_t part) {
  return all - std::min(all, part);
}

/// What was handed out, never acknowledged, and is gone.
std::uint64_t count_dropped(const wire::RabbitmqQueue& queue) {
  if (queue.dead_letter_exchange || queue.delivery_limit.value_or(0) == 0 || !queue.redelivered) return 0;
  const auto gone =
      beyond(queue.delivered, *queue.redelivered + queue.done.value_or(0) + queue.messages.value_or(0));
  return std::min(gone, *queue.redelivered / *queue.delivery_limit);
}

}  // namespace

bool RabbitmqQueues::wants(const wire::RabbitmqQueue& queue) const {
  // An exclusive queue ends with its consumer, and a stream keeps what was read.
  return !queue.exclusive && queue.type != "stream" && wanted_.wants(rabbitmq_topic(queue.vhost, queue.name));
}

Task<bool> RabbitmqQueues::ask(HttpMember& node, Nodes nodes, Facts& into, SteadyTime deadline) {
  queues_.clear();
  for (std::uint64_t page = 1, pages = 1; page <= std::min(pages, kMostPages); ++page) {
    auto told = co_await node.get(
        fmt::format("/api/queues?page={}&page_size=500&columns={}", page, wire::kRabbitmqColumns),
        &wire::parse_rabbitmq_queues, deadline);
    if (!told) {
      const bool late = told.error().kind() == ErrorKind::timeout;
      into.warnings.push_back(
          {node.name(),
           late ? "it did not list the queues in time: a node hangs, or so many need a longer 'timeout'"
                : "it did not list the queues: " + told.error().message()});
      co_return false;
    }
    pages = told->value.pages;
    asked_ = {page == 1 ? told->asked.sent : asked_.sent, told->asked.received};
    std::ranges::move(told->value.queues, std::back_inserter(queues_));
    if (page == kMostPages && pages > page)
      into.warnings.push_back({"", "only the first 20,000 queues are seen"});
  }
  if (asked_.received >= next_layout_) co_await ask_layout(node, deadline);
  if (!hidden_) {
    into.warnings.push_back({"",
                             "bindings and virtual hosts are not known, so that dead-letter queues are known "
                             "by 'parked' alone: raise 'timeout'"});
  } else {
    Readings(into).add(kRabbitmqHidden, hidden_->size());
    if (!hidden_->empty())
      into.warnings.push_back(
          {"", fmt::format("the user sees {} of {} virtual hosts and has no permission on {}: rabbitmqctl "
                           "set_permissions -p VHOST USER '^$' '^$' '^$'",
                           vhosts_ - hidden_->size(), vhosts_, name_some(*hidden_))});
  }
  // The statistics of a node that is gone stay for a while.
  for (auto& queue : queues_)
    queue.serves = queue.serves && nodes.running.contains(queue.leader.empty() ? queue.node : queue.leader);
  add_backlogs(node.name(), into);
  std::erase_if(queues_, [this](const auto& queue) { return queue.type != "quorum" || !wants(queue); });
  for (const auto& queue : queues_) add_claims(queue, nodes, into);
  if (asked_.received >= next_replicas_) co_await ask_replicas(node, nodes, into, deadline);
  queues_ = std::vector<wire::RabbitmqQueue>();
  co_return true;
}

/// More often than an alert takes, so that a new dead-letter queue is known in time.
Task<void> RabbitmqQueues::ask_layout(HttpMember& node, SteadyTime deadline) {
  next_layout_ = asked_.received + std::chrono::seconds(30);
  auto all = co_await node.get("/api/vhosts?columns=name", &wire::parse_rabbitmq_vhosts, deadline);
  // Every virtual host has exchanges, but for a user without permission on it.
  const auto seen = co_await node.get("/api/exchanges?disable_stats=true&columns=vhost",
                                      &wire::parse_rabbitmq_vhosts, deadline);
  if (std::ranges::any_of(queues_,
                          [](const auto& queue) { return queue.dead_letter_exchange.has_value(); })) {
    const auto bindings = co_await node.get("/api/bindings", &wire::parse_rabbitmq_bindings, deadline);
    if (!bindings) co_return;
    uses_.set_bindings(bindings->value);
  }
  if (!all || !seen) co_return;
  vhosts_ = all->value.size();
  std::erase_if(all->value,
                [&seen](const std::string& vhost) { return std::ranges::binary_search(seen->value, vhost); });
  hidden_ = std::move(all->value);
}

void RabbitmqQueues::add_backlogs(const std::string& member, Facts& into) {
  const auto uses = uses_.find(queues_);
  std::vector<std::string> uncounted, dropping;
  for (std::size_t i = 0; i < queues_.size(); ++i) {
    const auto& queue = queues_[i];
    if (!wants(queue)) continue;
    const auto topic = rabbitmq_topic(queue.vhost, queue.name);
    if (!queue.serves || !queue.ready || !queue.unacknowledged || !queue.messages) {
      uncounted.push_back(topic);
      continue;
    }
    auto& backlog = into.backlogs.emplace_back(Backlog{.topic = topic,
                                                       .member = member,
                                                       .asked = asked_,
                                                       .use = uses[i],
                                                       .waiting = *queue.ready,
                                                       .unacknowledged = queue.unacknowledged,
                                                       .consumers = queue.consumers,
                                                       .lineage = queue.node,
                                                       .added = queue.published,
                                                       .done = queue.done,
                                                       .redelivered = queue.redelivered});
    if (queue.type == "quorum")
      backlog.undeliverable = beyond(*queue.messages, *queue.ready + *queue.unacknowledged);
    if (const auto dropped = count_dropped(queue); dropped > 0) {
      Readings(into).of("topic", topic).add(kRabbitmqDropped, dropped);
      dropping.push_back(topic);
    }
  }
  if (!uncounted.empty())
    into.warnings.push_back(
        {"", "no depth is told of " + name_some(uncounted) +
                 ": the queue is new, its node is down, or management.disable_stats is on"});
  if (!dropping.empty())
    into.warnings.push_back({"", "messages of " + name_some(dropping) +
                                     " were dropped at the delivery limit: set a dead-letter exchange"});
}

/// One node's view: a node that is cut off lists no queues, so that two leaders are never seen.
void RabbitmqQueues::add_claims(const wire::RabbitmqQueue& queue, const Nodes& nodes, Facts& into) const {
  const auto is_online = [&](const std::string& node) {
    return nodes.running.contains(node) && (!queue.serves || std::ranges::count(queue.online, node) > 0);
  };
  const auto online = static_cast<unsigned>(std::ranges::count_if(queue.members, is_online));
  const auto voters = static_cast<unsigned>(queue.members.size());
  const bool led = queue.serves && is_online(queue.leader) && online > voters / 2;
  for (const auto& node : queue.members) {
    auto& claim = into.claims.emplace_back();
    claim.member = member_named(nodes, node);
    claim.asked = asked_;
    claim.scope = rabbitmq_topic(queue.vhost, queue.name);
    claim.abstains = !is_online(node);
    if (claim.abstains) continue;
    claim.claim = led && node == queue.leader ? Claim::leader : Claim::not_leader;
    claim.hears_leader = led && node != queue.leader;
    if (claim.hears_leader) claim.follows = member_named(nodes, queue.leader);
    into.memberships.push_back({.member = claim.member,
                                .asked = asked_,
                                .lineage = {},
                                .voters = voters,
                                .heard_from = online,
                                .scope = claim.scope});
  }
}

Task<void> RabbitmqQueues::ask_replicas(HttpMember& node, const Nodes& nodes, Facts& into,
                                        SteadyTime deadline) {
  // The answer waits for a member that is away.
  std::erase_if(queues_, [](const auto& queue) {
    return !queue.serves || queue.members.size() < 2 || queue.online.size() < queue.members.size();
  });
  sort_stably(queues_, [](const wire::RabbitmqQueue& queue) { return ~queue.published.value_or(0); });
  queues_.resize(std::min(queues_.size(), kMostReplicated));
  for (const auto& queue : queues_) {
    const auto told =
        co_await node.get(fmt::format("/api/queues/quorum/{}/{}/status", net::encode_part(queue.vhost),
                                      net::encode_part(queue.name)),
                          &wire::parse_rabbitmq_replicas, deadline);
    if (!told) {
      // RabbitMQ 3 has no such route.
      next_replicas_ = asked_.received + std::chrono::minutes(1);
      co_return;
    }
    for (const auto& replica : told->value) {
      LeadershipClaim claim;
      claim.member = member_named(nodes, replica.node);
      claim.asked = told->asked;
      claim.claim = replica.node == queue.leader ? Claim::leader : Claim::not_leader;
      claim.scope = rabbitmq_topic(queue.vhost, queue.name);
      into.positions.push_back(raft_position(claim, claim.scope, replica.committed));
    }
  }
}

}  // namespace qw::probes
