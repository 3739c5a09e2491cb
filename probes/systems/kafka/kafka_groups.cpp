#include "probes/systems/kafka/kafka_groups.hpp"

#include <algorithm>

#include "daemon/core/base/shown_name.hpp"
#include "probes/systems/kafka/wire/kafka_coordinator.hpp"
#include "probes/systems/kafka/wire/kafka_share_groups.hpp"
#include "probes/systems/kafka/wire/kafka_streams_groups.hpp"

namespace qw::probes {

namespace kafka = wire::kafka;

namespace {

// A reply to so many groups is decoded within a millisecond, and the broker serves others in between.
constexpr std::size_t kCommitsAtOnce = 200;
constexpr std::size_t kDescribedAtOnce = 500;
constexpr std::size_t kMostGroups = 200'000;
constexpr std::size_t kLongestName = 255;

/// Whether it reads topics, and tells how far it has got.
bool is_consumer_group(const kafka::ListGroupsReply::Group& group) {
  if (group.type == kafka::GroupType::share || group.type == kafka::GroupType::streams) return true;
  // No protocol type: only commits, no member ever.
  return group.protocol_type.empty() || group.protocol_type == "consumer";
}

/// Each protocol has its own request, and is dead to those of the others.
kafka::Api description_of(kafka::GroupType type) {
  if (type == kafka::GroupType::consumer) return kafka::Api::consumer_group_describe;
  if (type == kafka::GroupType::streams) return kafka::Api::streams_group_describe;
  if (type == kafka::GroupType::share) return kafka::Api::describe_share_group_offsets;
  return kafka::Api::describe_groups;
}

}  // namespace

KafkaGroups::Share& KafkaGroups::share_of(KafkaBroker& broker) {
  for (const auto& share : shares_) {
    if (share->broker == &broker) return *share;
  }
  return *shares_.emplace_back(std::make_unique<Share>(broker));
}

void KafkaGroups::take_list(KafkaBroker& broker, const kafka::ListGroupsReply& reply) {
  auto& share = share_of(broker);
  for (const auto& listed : reply.groups) {
    if (!is_consumer_group(listed) || !filter_.wants(listed.name)) continue;
    if (share.groups.size() >= kMostGroups) break;
    auto& group = share.groups.emplace_back();
    group.raw_name = listed.name;
    group.described_by = description_of(listed.type);
    group.fact.name = shown_name(listed.name, kLongestName);
    group.fact.state = consumer_state(listed.state);
    group.fact.coordinator = broker.name();
  }
}

Result<void> KafkaGroups::read_list(KafkaBroker& broker, const KafkaReply& reply) {
  const auto read = kafka::ListGroupsReply::read(reply.body, reply.version);
  if (!read) return std::unexpected(read.error());
  if (read->error != kafka::ErrorCode::none)
    KafkaBrokers::refused(broker, KafkaLane::groups, reply.asked, kafka::to_error(read->error));
  // Some of them may be there while others are still being loaded.
  take_list(broker, *read);
  return {};
}

std::size_t KafkaGroups::size() const {
  std::size_t sum = 0;
  for (const auto& share : shares_) sum += share->groups.size();
  return sum;
}

KafkaGroups KafkaGroups::split_share_groups() {
  KafkaGroups split(filter_, cluster_, brokers_, cooperative_, places_, rights_);
  for (const auto& share : shares_) {
    for (auto& group : share->groups) {
      if (!group.commits()) split.share_of(*share->broker).groups.push_back(group);
    }
    std::erase_if(share->groups, [](const Group& group) { return !group.commits(); });
  }
  return split;
}

void KafkaGroups::index(Share& share) {
  share.by_name.clear();
  share.by_name.reserve(share.groups.size());
  for (std::size_t i = 0; i < share.groups.size(); ++i) share.by_name.emplace(share.groups[i].raw_name, i);
}

Task<bool> KafkaGroups::ask(KafkaBroker* adviser, SteadyTime deadline) {
  co_await settle_duplicates(adviser, deadline);
  std::vector<Task<bool>> tasks;
  for (const auto& share : shares_) tasks.push_back(ask_share(*share, deadline));
  co_await async::all(std::move(tasks));
  co_await follow_moved(adviser, deadline);
  co_return true;
}

/// After a fail-over two brokers list the same group for a while.
Task<void> KafkaGroups::settle_duplicates(KafkaBroker* adviser, SteadyTime deadline) {
  std::unordered_map<std::string_view, const Share*> first;
  std::vector<std::string_view> twice;
  for (const auto& share : shares_) {
    for (const auto& group : share->groups) {
      const auto placed = first.emplace(group.raw_name, share.get());
      if (!placed.second) twice.push_back(group.raw_name);
    }
  }
  if (twice.empty()) co_return;
  std::unordered_map<std::string, std::int32_t> named;
  if (adviser) named = co_await find_coordinators(*adviser, twice, deadline);
  std::vector<std::string> doubled(twice.begin(), twice.end());
  std::ranges::sort(doubled);
  std::unordered_map<std::string, const Share*> kept;  // by the name, once somebody's group stays
  for (const auto& share : shares_) {
    std::erase_if(share->groups, [&](const Group& group) {
      if (!std::ranges::binary_search(doubled, group.raw_name)) return false;
      const auto found = named.find(group.raw_name);
      // Where nobody can tell, the first one stays: its answer will say whether it was right.
      if (found == named.end() || brokers_.find(found->second) == nullptr)
        return !kept.emplace(group.raw_name, share.get()).second;
      return found->second != share->broker->address.id;
    });
  }
}

/// Coordinators by group; those that could not be told are left out.
Task<std::unordered_map<std::string, std::int32_t>> KafkaGroups::find_coordinators(
    KafkaBroker& adviser, std::vector<std::string_view> groups, SteadyTime deadline) {
  std::unordered_map<std::string, std::int32_t> found;
  const auto version = adviser.connection.version(kafka::Api::find_coordinator);
  if (!version || !adviser.is_usable()) co_return found;
  const std::size_t at_once = *version >= kafka::FindCoordinatorRequest::kFirstBatched ? groups.size() : 1;
  std::vector<KafkaRequest> requests;
  for (std::size_t i = 0; i < groups.size(); i += at_once) {
    kafka::FindCoordinatorRequest request;
    request.groups.assign(groups.begin() + static_cast<std::ptrdiff_t>(i),
                          groups.begin() + static_cast<std::ptrdiff_t>(i + at_once));
    requests.push_back(adviser.connection.prepare(request));
  }
  const KafkaTake take = [&found, &groups](std::size_t i, const KafkaReply& reply) -> Result<void> {
    auto read = kafka::FindCoordinatorReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    for (const auto& one : read->coordinators) {
      const auto group = one.group.empty() ? groups[i] : one.group;
      if (one.error == kafka::ErrorCode::none) found[std::string(group)] = one.broker;
    }
    return {};
  };
  co_await brokers_.converse(adviser, "finding group coordinators", std::move(requests), take, deadline);
  co_return found;
}

/// Groups that went to another coordinator between two of our questions are asked for there, once.
Task<void> KafkaGroups::follow_moved(KafkaBroker* adviser, SteadyTime deadline) {
  std::vector<Group> moved;
  for (const auto& share : shares_) {
    for (auto& group : share->groups) {
      if (group.moved) moved.push_back(std::move(group));
    }
    std::erase_if(share->groups, [](const Group& group) { return group.moved; });
    share->by_name.clear();
  }
  if (moved.empty() || !adviser || !adviser->well) co_return;
  std::vector<std::string_view> names;
  for (const auto& group : moved) names.push_back(group.raw_name);
  auto coordinators = co_await find_coordinators(*adviser, std::move(names), deadline);
  std::vector<std::unique_ptr<Share>> second;
  for (auto& group : moved) {
    const auto found = coordinators.find(group.raw_name);
    auto* const broker = found == coordinators.end() ? nullptr : brokers_.find(found->second);
    if (!broker || !broker->is_usable()) continue;
    auto share = std::ranges::find_if(second, [broker](const auto& one) { return one->broker == broker; });
    if (share == second.end()) share = second.insert(second.end(), std::make_unique<Share>(*broker));
    group.moved = false;
    group.fact.coordinator = broker->name();
    (*share)->groups.push_back(std::move(group));
  }
  std::vector<Task<bool>> tasks;
  for (const auto& share : second) tasks.push_back(ask_share(*share, deadline));
  co_await async::all(std::move(tasks));
  for (auto& share : second) shares_.push_back(std::move(share));
}

/// Asks nothing where the broker does not know the request: the list has told the state.
template <class Request>
void KafkaGroups::add_descriptions(Share& share, std::vector<KafkaRequest>& requests,
                                   std::vector<Batch>& batches) {
  auto& connection = share.broker->connection;
  if (!connection.version(Request::kApi)) return;
  Request request;
  const auto add = [&] {
    if (request.groups.empty()) return;
    requests.push_back(connection.prepare(request));
    batches.push_back({Request::kApi});
    request.groups.clear();
  };
  for (const auto& group : share.groups) {
    if (group.described_by != Request::kApi) continue;
    request.groups.push_back(group.raw_name);
    if (request.groups.size() >= kDescribedAtOnce) add();
  }
  add();
}

/// States and members first, commits last: the younger the commits, the smaller the lag that they show.
Task<bool> KafkaGroups::ask_share(Share& share, SteadyTime deadline) {
  auto& connection = share.broker->connection;
  if (share.groups.empty() || !share.broker->is_usable()) co_return false;
  index(share);
  std::vector<KafkaRequest> requests;
  std::vector<Batch> batches;
  add_descriptions<kafka::DescribeGroupsRequest>(share, requests, batches);
  add_descriptions<kafka::ConsumerGroupDescribeRequest>(share, requests, batches);
  add_descriptions<kafka::StreamsGroupDescribeRequest>(share, requests, batches);
  add_descriptions<kafka::DescribeShareGroupOffsetsRequest>(share, requests, batches);
  const auto version = connection.version(kafka::Api::offset_fetch);
  const std::size_t at_once =
      version.value_or(0) >= kafka::OffsetFetchRequest::kFirstBatched ? kCommitsAtOnce : 1;
  kafka::OffsetFetchRequest fetch;
  for (std::size_t i = 0; i < share.groups.size(); ++i) {
    const bool last = i + 1 == share.groups.size();
    if (share.groups[i].commits()) fetch.groups.push_back(share.groups[i].raw_name);
    if (fetch.groups.empty() || (fetch.groups.size() < at_once && !last)) continue;
    requests.push_back(connection.prepare(fetch));
    batches.push_back({kafka::Api::offset_fetch, i});
    fetch.groups.clear();
  }
  const KafkaTake take = [this, &share, &batches](std::size_t i, const KafkaReply& reply) -> Result<void> {
    return this->take(share, batches[i], reply);
  };
  const bool done =
      co_await brokers_.converse(*share.broker, kWhatCommits, std::move(requests), take, deadline);
  if (!done || !connection.version(kafka::Api::consumer_group_describe)) co_return done;
  // A living group of the new protocol is dead to the old question, where ListGroups does not tell the types.
  std::vector<std::string_view> dead;
  for (const auto& group : share.groups) {
    if (group.described_by == kafka::Api::describe_groups && group.fact.state == ConsumerState::dead)
      dead.push_back(group.raw_name);
  }
  if (dead.empty()) co_return true;
  co_return co_await ask_modern(share, std::move(dead), deadline);
}

Task<bool> KafkaGroups::ask_modern(Share& share, std::vector<std::string_view> names, SteadyTime deadline) {
  std::vector<KafkaRequest> requests;
  const kafka::ConsumerGroupDescribeRequest request{std::move(names)};
  requests.push_back(share.broker->connection.prepare(request));
  const KafkaTake take = [this, &share](std::size_t, const KafkaReply& reply) -> Result<void> {
    return take_modern(share, reply);
  };
  co_return co_await brokers_.converse(*share.broker, "describing groups", std::move(requests), take,
                                       deadline);
}

void KafkaGroups::move_to(Facts& into) {
  for (const auto& share : shares_) {
    for (auto& group : share->groups) {
      if (!group.committed) continue;
      place_shared(group);
      for (auto& topic : group.fact.topics) topic.subscribed = group.subscriptions.include(topic);
      into.groups.push_back(std::move(group.fact));
    }
  }
}

}  // namespace qw::probes
