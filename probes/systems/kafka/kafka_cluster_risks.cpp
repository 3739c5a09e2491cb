// The requirements and risky settings of KafkaCluster.
#include <algorithm>
#include <set>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/systems/kafka/kafka_cluster.hpp"

namespace qw::probes {
namespace {

/// With more sets of brokers than this, one requirement stands for all partitions that can spare a replica.
constexpr std::size_t kMaxPlacements = 1000;

/// Clients of all other topics depend on these.
bool is_coordinator_topic(const KafkaTopic* topic) {
  return topic->name == "__consumer_offsets" || topic->name == "__transaction_state" ||
         topic->name == "__share_group_state";
}

}  // namespace

void KafkaCluster::plan_risks(bool risks, std::optional<SteadyTime> fresh_since) {
  wants_risks_ = risks;
  if (fresh_since > fresh_since_) configs_from_ = round_ + 1;
  fresh_since_ = fresh_since;
}

void KafkaCluster::place(const KafkaTopic& topic, const wire::kafka::MetadataReply& reply,
                         const wire::kafka::MetadataReply::Topic& listed) {
  if (topic.name == canary_topic_) return;
  Placement placement;
  for (const auto& partition : reply.partitions(listed)) {
    const auto ids = std::span(reply.all_ids).subspan(partition.first_id);
    // The ISR of an offline partition still names its last leader.
    const bool is_led =
        partition.leader >= 0 || partition.error == wire::kafka::ErrorCode::listener_not_found;
    const auto isr = ids.subspan(partition.replicas, is_led ? partition.in_sync : 0);
    placement.clear();
    for (const auto id : ids.first(partition.replicas)) placement.emplace_back(id, false);
    std::ranges::sort(placement);
    for (const auto id : isr) {
      const auto found = std::ranges::lower_bound(placement, std::pair(id, false));
      if (found != placement.end() && found->first == id) found->second = true;
    }
    auto& topics = placements_[placement];
    if (topics.empty() || topics.back() != &topic) topics.push_back(&topic);
  }
}

void KafkaCluster::add_requirements(const Placement& placement, std::span<const KafkaTopic* const> topics,
                                    Facts& into) const {
  std::vector<RequiredMember> replicas;
  for (const auto& [id, in_sync] : placement) {
    const auto live = std::ranges::lower_bound(brokers_, id, {}, &KafkaAddress::id);
    if (live != brokers_.end() && live->id == id) {
      replicas.push_back({live->name, in_sync ? Readiness::ready : Readiness::behind});
    } else {
      replicas.push_back({"broker " + std::to_string(id), in_sync ? Readiness::unknown : Readiness::down});
    }
  }

  std::map<std::optional<std::int64_t>, std::vector<const KafkaTopic*>> by_minimum;
  for (const auto* topic : topics) {
    if (replicas.size() == 1 && is_coordinator_topic(topic) && has_replicated_topic()) {
      into.requirements.push_back(
          {.risk = risk::kStore,
           .scope = topic->name,
           .members = replicas,
           .consequence =
               "partitions with one replica would go offline, and stop clients of replicated topics",
           .remedy = "add replicas with kafka-reassign-partitions.sh"});
    } else {
      by_minimum[replicas.size() < 2 ? 1 : topic->min_in_sync].push_back(topic);
    }
  }
  for (const auto& [minimum, alike] : by_minimum) {
    const auto needed =
        std::max<std::int64_t>(1, std::min(minimum.value_or(INT64_MAX), std::ssize(replicas)));
    if (placements_.size() > kMaxPlacements &&
        std::ranges::count(replicas, Readiness::ready, &RequiredMember::readiness) > needed)
      continue;
    Requirement isr{.risk = replicas.size() > 1 ? risk::kReplicas : risk::kSingleCopy,
                    .scope = sanitize(std::ranges::min(alike, {}, &KafkaTopic::name)->name),
                    .members = replicas,
                    .needed = static_cast<unsigned>(needed),
                    .consequence = needed > 1
                                       ? "the ISR would fall below min.insync.replicas, so writes with "
                                         "acks=all would fail, and consumers might see no new messages"
                                       : "partitions would go offline",
                    .remedy = "give the topic more replicas than min.insync.replicas, each on its own host",
                    .redundant = replicas.size() > 1,
                    .more_scopes = static_cast<unsigned>(alike.size() - 1)};
    if (!minimum) {
      // This holds for any minimum, so accepting an unknown one must not hide it.
      auto& last = into.requirements.emplace_back(isr);
      last.needed = 1;
      last.consequence = "partitions would go offline";
      isr.if_unmet = IfUnmet::unknown;
      isr.consequence = "min.insync.replicas is unknown";
      const auto is_denied = [](const auto* topic) {
        return topic->configs_round > 0 && !topic->awaits_configs;
      };
      isr.remedy = std::ranges::any_of(alike, is_denied) ? "allow DescribeConfigs on topics" : "";
    }
    into.requirements.push_back(std::move(isr));
  }
}

bool KafkaCluster::has_replicated_topic() const {
  return std::ranges::any_of(placements_, [](const auto& entry) { return entry.first.size() > 1; });
}

/// The rack of a broker that is down, or has no broker.rack, is unknown.
bool KafkaCluster::is_in_one_rack(const Placement& placement) const {
  const auto rack_of = [this](const auto& replica) {
    const auto broker = std::ranges::lower_bound(brokers_, replica.first, {}, &KafkaAddress::id);
    return broker != brokers_.end() && broker->id == replica.first ? broker->rack : std::string_view();
  };
  const auto rack = rack_of(placement.front());
  return !rack.empty() && std::ranges::count(placement, rack, rack_of) == std::ssize(placement);
}

void KafkaCluster::add_replication_risks(Facts& into) const {
  std::set<std::string_view> one_copy, one_rack;
  for (const auto& [placement, topics] : placements_) {
    if (placement.size() < 2) continue;
    const bool shares_rack = is_in_one_rack(placement);
    for (const auto* topic : topics) {
      if (topic->min_in_sync == 1) one_copy.insert(topic->name);
      if (shares_rack) one_rack.insert(topic->name);
    }
  }
  if (!one_copy.empty())
    into.risky_settings.push_back(
        {"min.insync.replicas", "min.insync.replicas is 1 for " + sanitize(name_some(one_copy)) +
                                    ", so a write with acks=all may be stored on only one broker: use three "
                                    "replicas and a minimum of 2"});
  if (!one_rack.empty())
    into.risky_settings.push_back(
        {"broker.rack",
         "all replicas of a partition are in one rack for " + sanitize(name_some(one_rack)) +
             ", so the loss of that rack takes it offline: reassign replicas to brokers in other racks"});
}

void KafkaCluster::add_risks(Facts& into) const {
  // So far, the list has only the KRaft quorum, which replicated topics need even if it has one voter.
  for (auto& quorum : into.requirements) {
    if (quorum.redundant || !has_replicated_topic()) continue;
    quorum.risk = risk::kQuorum;
    quorum.redundant = true;
  }
  for (const auto& [placement, topics] : placements_) add_requirements(placement, topics, into);
  if (is_outdated_) into.requirements.push_back(unpredictable("a broker has returned outdated metadata"));

  Requirement any{.consequence = "no broker would remain", .redundant = false};
  for (const auto& broker : brokers_) {
    any.members.push_back({broker.name, Readiness::ready});
    into.requirements.push_back(
        {.trigger = broker.name,
         .if_unmet = IfUnmet::notice,
         .consequence = "partition leaders would move, and writes with acks=1 could be lost"});
  }
  if (placements_.size() > kMaxPlacements && !brokers_.empty()) {
    auto& spare = into.requirements.emplace_back(
        unverified(risk::kBatch, "the cluster is too large to check the loss of several brokers",
                   "stop one broker at a time"));
    spare.members = any.members;
    spare.needed = static_cast<unsigned>(brokers_.size() - 1);
  }
  std::set<std::string> unclean;
  for (const auto& [name, topic] : topics_) {
    if (topic.unclean_elections) unclean.insert(sanitize(name));
    // Makes ok-to-stop wait until all configurations have been read again.
    if (topic.configs_round < configs_from_ || topic.awaits_configs) any.as_of = SteadyTime();
  }
  into.requirements.push_back(std::move(any));
  add_replication_risks(into);
  if (unclean.empty()) return;
  into.risky_settings.push_back(
      {"unclean.leader.election.enable",
       "unclean.leader.election.enable is true for " + name_some(unclean) +
           ", so a replica outside the ISR can become leader and discard acknowledged writes: set it to "
           "false unless availability matters more"});
}

}  // namespace qw::probes
