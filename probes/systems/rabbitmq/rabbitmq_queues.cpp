#include "probes/systems/rabbitmq/rabbitmq_queues.hpp"

#include <fmt/format.h>
#include "daemon/base/stable_sort.hpp"
#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"
#include "daemon/net/url.hpp"
#include "probes/common/raft.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kRabbitmqDropped{
    "quorumwatch_rabbitmq_dropped_messages", MetricType::gauge,
    "Approximate number of messages dropped at the delivery limit of a queue without a dead-letter exchange, "
    "from the broker's counters. Absent if none were dropped.",
    "topic"};
const MetricFamily kRabbitmqHidden{"quorumwatch_rabbitmq_hidden_virtual_hosts", MetricType::gauge,
                                   "Virtual hosts whose queues the user lacks permission to list.", ""};

namespace {

constexpr std::uint64_t kMostPages = 40;
/// A new queue has no statistics for up to one collection interval, 5 s by default.
constexpr Nanoseconds kFirstStatistics = std::chrono::seconds(15);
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

/// By the topic of a work queue, how many messages applications have published to its error queues, which are
/// named like "orders_error". The broker does not count dead-lettering as publishing.
std::map<std::string, std::uint64_t> count_moved(const std::vector<wire::RabbitmqQueue>& queues,
                                                 const std::vector<RabbitmqUses::Use>& uses) {
  std::map<std::string, std::uint64_t> out;
  for (std::size_t i = 0; i < queues.size(); ++i) {
    const auto& queue = queues[i];
    if (uses[i].use != QueueUse::dead_letters) continue;
    const auto suffix = queue.name.find_last_of("._:-");
    if (suffix != std::string::npos)
      out[rabbitmq_topic(queue.vhost, queue.name.substr(0, suffix))] += queue.published.value_or(0);
  }
  return out;
}

/// Delayed retries (RabbitMQ 4.3) are also neither ready nor unacknowledged.
std::uint64_t count_undeliverable(const wire::RabbitmqQueue& queue) {
  const auto rest =
      beyond(queue.messages.value_or(0), queue.ready.value_or(0) + queue.unacknowledged.value_or(0));
  return std::min(rest, queue.dead_letters.value_or(rest));
}

}  // namespace

bool RabbitmqQueues::wants(const wire::RabbitmqQueue& queue) const {
  // An exclusive queue ends with its consumer, and a stream keeps what was read.
  return !queue.exclusive && queue.type != "stream" && wanted_.wants(rabbitmq_topic(queue.vhost, queue.name));
}

Task<bool> RabbitmqQueues::ask(HttpMember& node, Nodes nodes, Facts& into, SteadyTime deadline) {
  co_await memory_->load(clock_->wall());
  // A listing that times out leaves no time for the layout, which then has to come first.
  if (resume_at_ && asked_.received > next_layout_) co_await ask_layout(node, deadline);
  const auto listed = co_await list(node, into, deadline);
  if (!listed) {
    const bool late = listed.error().kind() == ErrorKind::timeout;
    into.warnings.push_back(gap(GapPart::queues, gap_reason(listed.error()),
                                late ? "listing the queues timed out: check for a hung node, or raise "
                                       "'timeout' if there are many queues"
                                     : "cannot list the queues: " + listed.error().message(),
                                node.name()));
    if (queues_.empty()) co_return false;
  }
  dead_letters_ = (dead_letters_ && !listed) || std::ranges::any_of(queues_, [](const auto& queue) {
                    return queue.dead_letter_exchange.has_value();
                  });
  if (listed && asked_.received >= next_layout_) co_await ask_layout(node, deadline);
  add_layout_warnings(into);
  // The statistics of a node that is gone stay for a while.
  for (auto& queue : queues_)
    queue.serves = queue.serves && nodes.running.contains(queue.leader.empty() ? queue.node : queue.leader);
  add_backlogs(node.name(), listed.has_value(), into);
  if (listed && std::ranges::count(into.backlogs, QueueState::up, &Backlog::state) == 0)
    co_await add_totals(node, into, deadline);
  co_await memory_->annotate(into, clock_->wall());
  std::erase_if(queues_, [this](const auto& queue) { return queue.type != "quorum" || !wants(queue); });
  for (const auto& queue : queues_) add_claims(queue, nodes, into);
  if (listed && asked_.received >= next_replicas_) co_await ask_replicas(node, nodes, into, deadline);
  queues_ = std::vector<wire::RabbitmqQueue>();
  co_return listed.has_value();
}

/// Starts where the last listing timed out, so that on a slow broker every queue gets its turn.
Task<Result<void>> RabbitmqQueues::list(HttpMember& node, Facts& into, SteadyTime deadline) {
  queues_.clear();
  const auto first = std::exchange(resume_at_, std::nullopt).value_or(1);
  std::uint64_t page = first;
  for (std::uint64_t done = 0; done == 0 || (page != first && done < std::min(pages_, kMostPages)); ++done) {
    auto told = co_await node.get(
        fmt::format("/api/queues?page={}&page_size=500&columns={}", page, wire::kRabbitmqColumns),
        &wire::parse_rabbitmq_queues, deadline);
    if (!told) {
      if (told.error().kind() == ErrorKind::timeout) resume_at_ = page;
      co_return std::unexpected(told.error());
    }
    pages_ = told->value.pages;
    asked_ = {done == 0 ? told->asked.sent : asked_.sent, told->asked.received};
    std::ranges::move(told->value.queues, std::back_inserter(queues_));
    if (page == kMostPages && pages_ > page)
      into.warnings.push_back(
          gap(GapPart::queues, GapReason::limit, "only the first 20,000 queues are monitored"));
    page = page < std::min(pages_, kMostPages) ? page + 1 : 1;
  }
  co_return Result<void>();
}

/// With the metrics collector off, the queues themselves still report how many messages are ready.
Task<void> RabbitmqQueues::add_totals(HttpMember& node, Facts& into, SteadyTime deadline) {
  const auto is_overdue = [this](const auto& one) {
    return asked_.received - one.second >= kFirstStatistics;
  };
  if (std::ranges::none_of(uncounted_since_, is_overdue)) co_return;
  const auto uses = find_uses(true);
  std::map<std::string, RabbitmqUses::Use> use_of;
  for (std::size_t i = 0; i < queues_.size(); ++i)
    use_of[rabbitmq_topic(queues_[i].vhost, queues_[i].name)] = uses[i];
  for (std::uint64_t page = 1; page <= std::min(pages_, kMostPages); ++page) {
    const auto told = co_await node.get(
        fmt::format("/api/queues?page={}&page_size=500&disable_stats=true&enable_queue_totals=true", page),
        &wire::parse_rabbitmq_queues, deadline);
    if (!told) co_return;
    for (const auto& queue : told->value.queues) {
      const auto use = use_of.find(rabbitmq_topic(queue.vhost, queue.name));
      if (use == use_of.end() || !wants(queue) || !queue.serves || !queue.ready) continue;
      // Unacknowledged messages are left out: without counters, a full prefetch would look like a stall.
      into.backlogs.push_back({.topic = use->first,
                               .member = node.name(),
                               .asked = told->asked,
                               .use = use->second.use,
                               .waiting = *queue.ready,
                               .lineage = queue.node,
                               .basis = use->second.basis});
    }
  }
}

void RabbitmqQueues::add_layout_warnings(Facts& into) const {
  if (!hidden_) {
    into.warnings.push_back(
        hint("bindings and virtual hosts could not be read, so dead-letter queues are recognized only by "
             "'parked': raise 'timeout'"));
    return;
  }
  Readings(into).add(kRabbitmqHidden, hidden_->size());
  if (!hidden_->empty())
    into.warnings.push_back(
        gap(GapPart::queues, GapReason::permission,
            fmt::format("the user can access {} of {} virtual hosts and has no permissions on {}: run "
                        "rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'",
                        vhosts_ - hidden_->size(), vhosts_, name_some(*hidden_))));
}

/// More often than an alert takes, so that a new dead-letter queue is known in time.
Task<void> RabbitmqQueues::ask_layout(HttpMember& node, SteadyTime deadline) {
  next_layout_ = asked_.received + std::chrono::seconds(30);
  auto all = co_await node.get("/api/vhosts?columns=name", &wire::parse_rabbitmq_vhosts, deadline);
  // Every virtual host has exchanges, but for a user without permission on it.
  const auto seen = co_await node.get("/api/exchanges?disable_stats=true&columns=vhost",
                                      &wire::parse_rabbitmq_vhosts, deadline);
  if (dead_letters_) {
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

std::vector<RabbitmqUses::Use> RabbitmqQueues::find_uses(bool complete) {
  return uses_.find(
      queues_, [this](const std::string& topic) { return memory_->had_consumer(topic); }, complete);
}

void RabbitmqQueues::add_backlogs(const std::string& member, bool complete, Facts& into) {
  const auto uses = find_uses(complete);
  const auto moved = count_moved(queues_, uses);
  const auto uncounted_before = std::exchange(uncounted_since_, {});
  std::vector<std::string> uncounted, dropping;
  auto reason = GapReason::none;
  for (std::size_t i = 0; i < queues_.size(); ++i) {
    const auto& queue = queues_[i];
    if (!wants(queue)) continue;
    const auto topic = rabbitmq_topic(queue.vhost, queue.name);
    if (!queue.serves) {
      into.backlogs.push_back({.topic = topic,
                               .member = member,
                               .asked = asked_,
                               .use = uses[i].use,
                               .state = QueueState::down,
                               .basis = uses[i].basis});
      continue;
    }
    if (!queue.ready || !queue.unacknowledged || !queue.messages) {
      uncounted.push_back(topic);
      const auto known = uncounted_before.find(topic);
      const auto since = uncounted_since_[topic] =
          known == uncounted_before.end() ? asked_.received : known->second;
      if (asked_.received - since >= kFirstStatistics) reason = GapReason::unsupported;
      continue;
    }
    auto& backlog = into.backlogs.emplace_back(Backlog{.topic = topic,
                                                       .member = member,
                                                       .asked = asked_,
                                                       .use = uses[i].use,
                                                       .waiting = *queue.ready,
                                                       .unacknowledged = queue.unacknowledged,
                                                       .consumers = queue.consumers,
                                                       .lineage = queue.node,
                                                       .added = queue.published,
                                                       .done = queue.done,
                                                       .redelivered = queue.redelivered,
                                                       .basis = uses[i].basis,
                                                       .evicts = queue.ttl || queue.limited});
    if (queue.type == "quorum") backlog.undeliverable = count_undeliverable(queue);
    const auto errors = moved.find(topic);
    add_failures(queue, errors == moved.end() ? std::nullopt : std::optional(errors->second), backlog);
    if (const auto dropped = count_dropped(queue); dropped > 0) {
      Readings(into).of("topic", topic).add(kRabbitmqDropped, dropped);
      dropping.push_back(topic);
    }
  }
  std::erase_if(rejects_, [this](const auto& one) {
    return asked_.received - one.second.last_seen() > std::chrono::minutes(10);
  });
  if (!uncounted.empty()) {
    auto text = "no statistics are reported for " + name_some(uncounted) +
                ": the queue is new, or management.disable_stats or "
                "management_agent.disable_metrics_collector is on";
    into.warnings.push_back(reason == GapReason::none ? hint(std::move(text))
                                                      : gap(GapPart::queues, reason, std::move(text)));
  }
  if (!dropping.empty())
    into.warnings.push_back(hint("messages of " + name_some(dropping) +
                                 " were dropped at the delivery limit: set a dead-letter exchange"));
}

void RabbitmqQueues::add_failures(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved,
                                  Backlog& backlog) {
  const auto key = stable_hash(backlog.topic);
  if (queue.delivered == 0 && queue.consumers.value_or(0) == 0 && !rejects_.contains(key)) return;
  auto& rejects = rejects_[key];
  rejects.observe(queue, moved, asked_.received);
  backlog.dropped = rejects.dropped();
  backlog.failed = rejects.failed();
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
