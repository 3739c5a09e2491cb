// What the answers about consumer groups mean (kafka_groups.hpp).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "daemon/core/base/text.hpp"
#include "probes/systems/kafka/kafka_groups.hpp"
#include "probes/systems/kafka/wire/kafka_share_groups.hpp"
#include "probes/systems/kafka/wire/kafka_streams_groups.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

namespace {

/// Up to so many topics a list is searched faster than hashed.
constexpr std::size_t kFewTopics = 8;

/// A group that has not been stable for so long is forgotten, or gone.
constexpr std::uint64_t kForgetRounds = 1000;
/// An expression that would take longer than a moment to compile is somebody's mistake.
constexpr std::size_t kMostPatternBytes = 1000;

GroupTopic& topic_of(ConsumerGroup& group, std::string_view name) {
  const auto found = std::ranges::find(group.topics, name, &GroupTopic::topic);
  if (found != group.topics.end()) return *found;
  return group.topics.emplace_back(GroupTopic{.topic = std::string(name), .commits = {}, .assigned = {}});
}

void sort_assigned(ConsumerGroup& group) {
  for (auto& topic : group.topics) {
    std::ranges::sort(topic.assigned);
    const auto rest = std::ranges::unique(topic.assigned);
    topic.assigned.erase(rest.begin(), rest.end());
  }
}

/// Assignors with which members keep what they have while the rest changes hands.
bool is_cooperative(std::string_view assignor) {
  return assignor == "cooperative-sticky" || assignor == "stream";
}

void sort_commits(std::vector<Commit>& commits) {
  if (!std::ranges::is_sorted(commits, {}, &Commit::partition))
    std::ranges::sort(commits, {}, &Commit::partition);
  const auto rest = std::ranges::unique(commits, {}, &Commit::partition);
  commits.erase(rest.begin(), rest.end());
}

}  // namespace

ConsumerState consumer_state(kafka::GroupState state) {
  switch (state) {
    case kafka::GroupState::preparing_rebalance:
    case kafka::GroupState::completing_rebalance:
    case kafka::GroupState::assigning:
    case kafka::GroupState::reconciling:
      return ConsumerState::rebalancing;
    case kafka::GroupState::stable:
      return ConsumerState::stable;
    case kafka::GroupState::empty:
      return ConsumerState::empty;
    case kafka::GroupState::dead:
      return ConsumerState::dead;
    case kafka::GroupState::not_ready:  // its members wait for a topic, and for no rebalance
    case kafka::GroupState::unknown:
      break;
  }
  return ConsumerState::unknown;
}

void KafkaCooperative::note(std::string_view group, bool cooperative, std::uint64_t round) {
  const auto known = rounds_.find(group);
  if (!cooperative) {
    if (known != rounds_.end()) rounds_.erase(known);
    return;
  }
  if (known != rounds_.end()) {
    known->second = round;
  } else {
    rounds_.emplace(std::string(group), round);
  }
  if (round - swept_ < kForgetRounds) return;
  swept_ = round;
  std::erase_if(rounds_, [round](const auto& entry) { return round - entry.second >= kForgetRounds; });
}

/// Without a living member there is nobody to want it, which is not told here.
std::optional<bool> KafkaGroups::Subscriptions::include(const GroupTopic& topic) const {
  if (!topic.assigned.empty() || std::ranges::binary_search(topics, topic.topic)) return true;
  if (!told) return std::nullopt;
  if (patterns.empty()) return false;
  // Members have what they want, so that it seldom comes to this.
  const auto filter = NameFilter::make(patterns, {});
  if (!filter) return std::nullopt;
  return filter->wants(topic.topic);
}

std::vector<std::string> KafkaGroups::names_of(const std::set<std::string_view>& topics) {
  std::vector<std::string> names;
  names.reserve(topics.size());
  for (const auto topic : topics) names.push_back(sanitize(topic, kMostNameBytes));
  std::ranges::sort(names);
  return names;
}

KafkaGroups::Group* KafkaGroups::Share::find(std::string_view name) {
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : &groups[found->second];
}

Result<void> KafkaGroups::take(Share& share, const Batch& batch, const KafkaReply& reply) {
  if (batch.api == kafka::Api::offset_fetch) return take_commits(share, batch, reply);
  if (batch.api == kafka::Api::consumer_group_describe) return take_modern(share, reply);
  if (batch.api == kafka::Api::streams_group_describe) return take_streams(share, reply);
  if (batch.api == kafka::Api::describe_share_group_offsets) return take_shared(share, reply);
  return take_classic(share, reply);
}

/// A group that is hidden from us is no trouble of its coordinator.
void KafkaGroups::note_rights(const Group& group, kafka::ErrorCode error) {
  using enum KafkaRights::Right;
  if (error == kafka::ErrorCode::group_authorization_failed) rights_.refused(describe_group, group.raw_name);
  if (error == kafka::ErrorCode::topic_authorization_failed)
    rights_.refused(describe_members, group.raw_name);
  if (error != kafka::ErrorCode::none) return;
  rights_.granted(describe_group, group.raw_name);
  rights_.granted(describe_members, group.raw_name);
}

Result<void> KafkaGroups::take_classic(Share& share, const KafkaReply& reply) {
  const auto read = kafka::DescribeGroupsReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  for (const auto& said : read->groups) {
    auto* const group = share.find(said.name);
    if (!group) continue;
    note_rights(*group, said.error);
    if (said.error == kafka::ErrorCode::group_id_not_found) group->fact.state = ConsumerState::dead;
    if (said.error != kafka::ErrorCode::none) continue;
    // Where nobody ever joined, whoever reads commits alone, and nobody tells whether he is there.
    const bool joined = !said.protocol_type.empty() || said.state != kafka::GroupState::empty;
    group->fact.state = joined ? consumer_state(said.state) : ConsumerState::unknown;
    const auto members = read->members(said);
    group->fact.members = static_cast<std::uint32_t>(members.size());
    const bool stable = said.state == kafka::GroupState::stable;
    if (stable) cooperative_.note(group->raw_name, is_cooperative(said.protocol), cluster_.round());
    group->fact.reads_on = cooperative_.has(group->raw_name);
    std::set<std::string_view> wanted;
    bool told = stable && !members.empty();
    std::uint64_t generation = 0;
    for (const auto& member : members) {
      // A sum, since the order of the members means nothing.
      generation += stable_hash(member.id) * 31 + stable_hash(member.assignment);
      if (said.protocol_type != "consumer" && !said.protocol_type.empty()) continue;
      const auto subscription = kafka::read_subscription(member.subscription);
      told = told && subscription;
      if (subscription) wanted.insert(subscription->begin(), subscription->end());
      const auto assignment = kafka::read_assignment(member.assignment);
      // It is another client's: one that makes no sense leaves the member without partitions.
      if (!assignment) continue;
      for (const auto& topic : assignment->topics)
        assign(group->fact, {member.client_id, member.client_host}, topic.topic,
               assignment->partitions(topic));
    }
    if (stable) group->fact.generation = generation;
    group->subscriptions = {.told = told, .topics = names_of(wanted), .patterns = {}};
    sort_assigned(group->fact);
  }
  return {};
}

Result<void> KafkaGroups::take_modern(Share& share, const KafkaReply& reply) {
  const auto read = kafka::ConsumerGroupDescribeReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  for (const auto& said : read->groups) {
    auto* const group = share.find(said.name);
    if (!group) continue;
    note_rights(*group, said.error);
    if (said.error != kafka::ErrorCode::none) continue;
    group->described_by = kafka::Api::consumer_group_describe;
    group->fact.reads_on = true;
    group->fact.state = consumer_state(said.state);
    const auto members = read->members(said);
    group->fact.members = static_cast<std::uint32_t>(members.size());
    // It grows by one with each new assignment, which the members then reach one after the other.
    if (said.assignment_epoch >= 0)
      group->fact.generation = static_cast<std::uint64_t>(said.assignment_epoch);
    std::set<std::string_view> wanted;
    std::set<std::string_view> patterns;
    for (const auto& member : members) {
      for (const auto& topic : read->topics(member))
        assign(group->fact, {member.client_id, member.client_host}, topic.topic, read->partitions(topic));
      const auto names = read->wanted(member);
      wanted.insert(names.begin(), names.end());
      if (!member.wanted_pattern.empty()) patterns.insert(member.wanted_pattern);
    }
    const bool sound = std::ranges::none_of(
        patterns, [](std::string_view pattern) { return pattern.size() > kMostPatternBytes; });
    group->subscriptions = {.told = !members.empty() && sound,
                            .topics = names_of(wanted),
                            .patterns = {patterns.begin(), patterns.end()}};
    sort_assigned(group->fact);
  }
  return {};
}

Result<void> KafkaGroups::take_streams(Share& share, const KafkaReply& reply) {
  const auto read = kafka::StreamsGroupDescribeReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  for (const auto& said : read->groups) {
    auto* const group = share.find(said.name);
    if (!group) continue;
    note_rights(*group, said.error);
    if (said.error != kafka::ErrorCode::none) continue;
    group->fact.state = consumer_state(said.state);
    group->fact.members = said.members;
    group->fact.reads_on = true;
    if (said.assignment_epoch >= 0)
      group->fact.generation = static_cast<std::uint64_t>(said.assignment_epoch);
    std::map<std::string_view, std::map<std::int32_t, Client>> worked_at;  // by part of the application
    for (const auto& tasks : read->tasks(said)) {
      auto& clients = worked_at[tasks.part];
      for (const auto partition : read->partitions(tasks))
        clients.try_emplace(partition, tasks.client_id, tasks.client_host);
    }
    std::set<std::string_view> wanted;
    for (const auto& part : read->parts(said)) {
      const auto found = worked_at.find(part.id);
      for (const auto source : read->sources(part)) {
        const bool first = wanted.insert(source).second;
        if (first && found != worked_at.end()) assign_sources(group->fact, source, found->second);
      }
    }
    group->subscriptions = {
        .told = said.members > 0 && said.parts.count > 0, .topics = names_of(wanted), .patterns = {}};
    sort_assigned(group->fact);
  }
  return {};
}

/// A task works at one partition of each source that has so many.
void KafkaGroups::assign_sources(ConsumerGroup& group, std::string_view topic,
                                 const std::map<std::int32_t, Client>& tasks) {
  const auto* const known = cluster_.find(topic);
  if (!known) return;
  const auto end = tasks.lower_bound(static_cast<std::int32_t>(known->partitions.size()));
  std::map<Client, std::vector<std::int32_t>> by_client;
  for (auto task = tasks.lower_bound(0); task != end; ++task) by_client[task->second].push_back(task->first);
  if (by_client.empty()) assign(group, {}, topic, {});
  for (const auto& [client, partitions] : by_client) assign(group, client, topic, partitions);
}

void KafkaGroups::assign(ConsumerGroup& group, const Client& client, std::string_view topic,
                         std::span<const std::int32_t> partitions) {
  auto* const known = cluster_.find(topic);
  if (!known) return;
  cluster_.want(*known);
  auto& into = topic_of(group, sanitize(topic, kMostNameBytes));
  into.assigned.insert(into.assigned.end(), partitions.begin(), partitions.end());
  // A topic cannot have more owners than partitions, whatever a client's assignment says.
  if (partitions.empty() || into.owners.size() >= known->partitions.size()) return;
  auto [client_id, host] = client;
  if (host.starts_with('/')) host.remove_prefix(1);  // Java prints an address as "/10.0.0.7"
  into.owners.push_back({.client_id = sanitize(client_id, kMostNameBytes),
                         .host = sanitize(host, kMostNameBytes),
                         .partitions = {partitions.begin(), partitions.end()}});
  std::ranges::sort(into.owners.back().partitions);
}

/// Whether a coordinator told how far the group has got.
bool KafkaGroups::told_commits(Share& share, Group& group, kafka::ErrorCode error, const KafkaReply& reply) {
  if (error == kafka::ErrorCode::none) {
    group.fact.asked = reply.asked;
    group.committed = true;
    return true;
  }
  if (error == kafka::ErrorCode::not_coordinator) {
    group.moved = true;
  } else if (error == kafka::ErrorCode::group_authorization_failed) {
    note_rights(group, error);
  } else {
    KafkaBrokers::refused(*share.broker, group.commits() ? KafkaLane::groups : KafkaLane::share_groups,
                          reply.asked, kafka::to_error(error));
  }
  return false;
}

Result<void> KafkaGroups::take_commits(Share& share, const Batch& batch, const KafkaReply& reply) {
  const auto read = kafka::OffsetFetchReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  const bool batched = reply.version >= kafka::OffsetFetchRequest::kFirstBatched;
  for (const auto& said : read->groups) {
    auto* const group = batched ? share.find(said.name) : &share.groups[batch.only];
    if (group && told_commits(share, *group, said.error, reply)) add_commits(*group, *read, said);
  }
  return {};
}

Result<void> KafkaGroups::take_shared(Share& share, const KafkaReply& reply) {
  const auto read = kafka::DescribeShareGroupOffsetsReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  for (const auto& said : read->groups) {
    auto* const group = share.find(said.name);
    if (!group || !told_commits(share, *group, said.error, reply)) continue;
    group->fact.reads_on = true;
    for (const auto& one : read->topics(said)) {
      auto* const known = cluster_.find(one.name);
      if (!known) continue;
      cluster_.want(*known);
      for (const auto& partition : read->partitions(one)) {
        if (!add_shared(share, *group, *known, partition, reply)) group->committed = false;
      }
    }
  }
  return {};
}

/// Returns false if an error hides the group's progress. Omitting the partition would hide its backlog.
bool KafkaGroups::add_shared(Share& share, Group& group, const KafkaTopic& topic,
                             const kafka::DescribeShareGroupOffsetsReply::Partition& partition,
                             const KafkaReply& reply) {
  if (partition.error == kafka::ErrorCode::none && partition.start >= 0 && partition.lag >= 0) {
    group.shared.push_back(
        {topic.name, partition.index, partition.start, static_cast<std::uint64_t>(partition.lag)});
    return true;
  }
  const auto* const log = cluster_.find(topic.name, partition.index);
  if (log != nullptr && log->leader < 0) {
    group.shared.push_back({topic.name, partition.index, -1, 0});
    return true;
  }
  if (log == nullptr || partition.error == kafka::ErrorCode::none ||
      partition.error == kafka::ErrorCode::topic_authorization_failed)
    return true;
  KafkaBrokers::refused(*share.broker, KafkaLane::share_groups, reply.asked,
                        kafka::to_error(partition.error));
  return false;
}

/// Reports the position of a share group as its committed offset.
void KafkaGroups::place_shared(Group& group) {
  for (const auto& [topic, number, start, waiting] : group.shared) {
    const auto* const partition = cluster_.find(topic, number);
    if (!partition) continue;
    const std::string key = fmt::format("{}/{}/{}", group.raw_name, topic, number);
    const auto position =
        start >= 0 && partition->end
            ? places_.settle(key, {static_cast<std::uint64_t>(start), waiting, *partition->end},
                             cluster_.round())
            : places_.recall(key, cluster_.round());
    if (position)
      topic_of(group.fact, sanitize(topic, kMostNameBytes)).commits.push_back({number, *position});
  }
  for (auto& topic : group.fact.topics) {
    if (!group.shared.empty()) sort_commits(topic.commits);
  }
}

void KafkaGroups::add_commits(Group& group, const kafka::OffsetFetchReply& reply,
                              const kafka::OffsetFetchReply::Group& said) {
  auto& topics = group.fact.topics;
  const std::size_t assigned = topics.size();
  std::unordered_map<std::string, std::size_t> by_name;
  for (std::size_t i = 0; assigned > kFewTopics && i < assigned; ++i) by_name.emplace(topics[i].topic, i);
  for (const auto& one : reply.topics(said)) {
    auto* const known = cluster_.find(one.name);
    if (!known && !cluster_.wants(one.name)) continue;
    std::vector<Commit> commits;
    const auto all = reply.commits(one);
    commits.reserve(all.size());
    for (const auto& commit : all) {
      if (commit.offset < 0 || commit.error != kafka::ErrorCode::none) continue;
      commits.push_back({commit.partition, static_cast<std::uint64_t>(commit.offset)});
      note_commit(known, commit.partition, static_cast<std::uint64_t>(commit.offset));
    }
    if (commits.empty()) continue;
    sort_commits(commits);
    std::string name = sanitize(one.name, kMostNameBytes);
    std::size_t place = topics.size();
    if (assigned > kFewTopics) {
      const auto found = by_name.find(name);
      if (found != by_name.end()) place = found->second;
    } else {
      for (std::size_t i = 0; i < assigned; ++i) {
        if (topics[i].topic == name) place = i;
      }
    }
    if (place == topics.size()) topics.push_back({.topic = std::move(name), .commits = {}, .assigned = {}});
    topics[place].commits = std::move(commits);
  }
}

void KafkaGroups::note_commit(KafkaTopic* topic, std::int32_t partition, std::uint64_t committed) {
  if (!topic) return;
  cluster_.want(*topic);
  if (partition < 0 || static_cast<std::size_t>(partition) >= topic->partitions.size()) return;
  auto& known = topic->partitions[static_cast<std::size_t>(partition)];
  const bool first = known.committed_round != cluster_.round();
  known.committed_round = cluster_.round();
  known.least_committed = first ? committed : std::min(known.least_committed, committed);
}

}  // namespace qw::probes
