#pragma once
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "daemon/core/base/name_filter.hpp"
#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/kafka_rights.hpp"
#include "probes/systems/kafka/kafka_share_places.hpp"
#include "probes/systems/kafka/wire/kafka_groups.hpp"
#include "probes/systems/kafka/wire/kafka_offsets.hpp"
#include "probes/systems/kafka/wire/kafka_share_groups.hpp"

namespace qw::probes {

ConsumerState consumer_state(wire::kafka::GroupState state);

/// Which groups of the classic protocol read on while they rebalance: they say so only while they do not.
class KafkaCooperative {
 public:
  void note(std::string_view group, bool cooperative, std::uint64_t round);
  bool has(std::string_view group) const { return rounds_.contains(group); }

 private:
  std::unordered_map<std::string, std::uint64_t, TextHash, std::equal_to<>>
      rounds_;  ///< when it last said so
  std::uint64_t swept_ = 0;
};

/// The consumer groups of one round: who coordinates them, their states, members and commits. What a
/// coordinator did not tell is left out, and is reported as a gap.
class KafkaGroups {
 public:
  KafkaGroups(const NameFilter& filter, KafkaCluster& cluster, KafkaBrokers& brokers,
              KafkaCooperative& cooperative, KafkaSharePlaces& places, KafkaRights& rights)
      : filter_(filter),
        cluster_(cluster),
        brokers_(brokers),
        cooperative_(cooperative),
        places_(places),
        rights_(rights) {}

  /// Takes over which groups a broker coordinates, as ListGroups has it.
  void take_list(KafkaBroker& broker, const wire::kafka::ListGroupsReply& reply);
  /// The same from the undecoded reply.
  Result<void> read_list(KafkaBroker& broker, const KafkaReply& reply);
  /// The number of groups that the brokers have listed.
  std::size_t size() const;
  /// Moves the share groups to an object of their own, so that waiting for them does not delay the others.
  KafkaGroups split_share_groups();
  /// Asks every coordinator about its groups. `adviser` tells the coordinator of those that two brokers list.
  Task<bool> ask(KafkaBroker* adviser, SteadyTime deadline);
  /// The groups whose commits are known; after the ends of the logs, which share groups need.
  void move_to(Facts& into);

 private:
  static constexpr std::size_t kMostNameBytes = 255;
  static constexpr std::string_view kWhatCommits = "fetching committed offsets";

  /// What the members of a group want to read.
  struct Subscriptions {
    bool told = false;                  ///< by every member
    std::vector<std::string> topics;    ///< sorted, as they stand in the facts
    std::vector<std::string> patterns;  ///< of whole names
    std::optional<bool> include(const GroupTopic& topic) const;
  };
  /// What a share group says of one partition.
  struct Shared {
    std::string topic;  ///< by name: it may be deleted before the round ends
    std::int32_t partition;
    std::int64_t start;  ///< -1: the partition has no leader that could report it
    std::uint64_t waiting;
  };
  struct Group {
    ConsumerGroup fact;
    std::vector<Shared> shared;
    Subscriptions subscriptions;
    std::string raw_name;             ///< as the broker has it
    wire::kafka::Api described_by{};  ///< the request that its protocol takes
    bool commits() const { return described_by != wire::kafka::Api::describe_share_group_offsets; }
    bool committed = false;  ///< its commits are known
    bool moved = false;      ///< this broker coordinates it no more
  };
  /// The groups of one coordinator.
  struct Share {
    explicit Share(KafkaBroker& its_broker) : broker(&its_broker) {}
    KafkaBroker* broker;
    std::vector<Group> groups;
    std::unordered_map<std::string_view, std::size_t> by_name;
    Group* find(std::string_view name);
  };
  /// What one request was for.
  struct Batch {
    wire::kafka::Api api;
    std::size_t only = 0;  ///< the group, where a request takes one
  };

  static std::vector<std::string> names_of(const std::set<std::string_view>& topics);
  Share& share_of(KafkaBroker& broker);
  void index(Share& share);
  Task<void> settle_duplicates(KafkaBroker* adviser, SteadyTime deadline);
  Task<void> follow_moved(KafkaBroker* adviser, SteadyTime deadline);
  Task<std::unordered_map<std::string, std::int32_t>> find_coordinators(KafkaBroker& adviser,
                                                                        std::vector<std::string_view> groups,
                                                                        SteadyTime deadline);
  Task<bool> ask_share(Share& share, SteadyTime deadline);
  Task<bool> ask_modern(Share& share, std::vector<std::string_view> names, SteadyTime deadline);
  template <class Request>
  static void add_descriptions(Share& share, std::vector<KafkaRequest>& requests,
                               std::vector<Batch>& batches);
  bool add_shared(Share& share, Group& group, const KafkaTopic& topic,
                  const wire::kafka::DescribeShareGroupOffsetsReply::Partition& partition,
                  const KafkaReply& reply);
  void place_shared(Group& group);
  void note_rights(const Group& group, wire::kafka::ErrorCode error);
  Result<void> take(Share& share, const Batch& batch, const KafkaReply& reply);
  Result<void> take_commits(Share& share, const Batch& batch, const KafkaReply& reply);
  Result<void> take_classic(Share& share, const KafkaReply& reply);
  Result<void> take_modern(Share& share, const KafkaReply& reply);
  Result<void> take_streams(Share& share, const KafkaReply& reply);
  Result<void> take_shared(Share& share, const KafkaReply& reply);
  bool told_commits(Share& share, Group& group, wire::kafka::ErrorCode error, const KafkaReply& reply);
  void add_commits(Group& group, const wire::kafka::OffsetFetchReply& reply,
                   const wire::kafka::OffsetFetchReply::Group& said);
  void note_commit(KafkaTopic* topic, std::int32_t partition, std::uint64_t committed);
  /// A member's client ID and host, as the broker reports them.
  using Client = std::pair<std::string_view, std::string_view>;
  void assign_sources(ConsumerGroup& group, std::string_view topic,
                      const std::map<std::int32_t, Client>& tasks);
  void assign(ConsumerGroup& group, const Client& client, std::string_view topic,
              std::span<const std::int32_t> partitions);

  const NameFilter& filter_;
  KafkaCluster& cluster_;
  KafkaBrokers& brokers_;
  KafkaCooperative& cooperative_;
  KafkaSharePlaces& places_;
  KafkaRights& rights_;
  std::vector<std::unique_ptr<Share>> shares_;
};

}  // namespace qw::probes
