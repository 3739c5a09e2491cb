#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "daemon/core/base/name_filter.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/systems/kafka/wire/kafka_configs.hpp"
#include "probes/systems/kafka/wire/kafka_metadata.hpp"
#include "probes/systems/kafka/wire/kafka_reassignments.hpp"

namespace qw::probes {

inline constexpr std::size_t kMaxKafkaTopicName = 255;

/// One partition: who leads it, and what its leader last said.
struct KafkaPartition {
  std::int32_t leader = -1;
  std::int32_t leader_epoch = -1;
  std::int32_t preferred = -1;
  std::uint16_t replicas = 0;
  std::uint16_t in_sync = 0;
  std::uint16_t adding = 0;     ///< replicas that are on their way to another broker
  bool hidden = false;          ///< its leader lives, and has no listener of the kind that we use
  std::uint64_t confirmed = 0;  ///< the round in which a broker last said so

  // Of the round.
  std::uint64_t least_committed = 0;  ///< of all groups; only where `committed_round` is the round
  std::uint64_t committed_round = 0;
  bool moved = false;  ///< who was asked for its offsets leads it no more
  std::optional<std::uint64_t> end;
  std::optional<std::uint64_t> stable_end;
  RequestTimes asked_end;

  // Kept.
  std::optional<std::uint64_t> last_end;
  std::optional<std::uint64_t> start;
  /// The end offset while no group reads the topic. It may be older than a commit, so it never yields a lag.
  std::optional<std::uint64_t> counted_end;

  bool lacks_replicas() const { return in_sync < replicas; }
  /// Replicas that a reassignment is still adding do not count.
  bool is_under_replicated() const { return in_sync + adding < replicas; }
};

struct KafkaTopic {
  explicit KafkaTopic(std::string_view its_name) : name(its_name) {}
  std::string name;
  wire::kafka::Uuid id{};
  bool selected = false;            ///< the topic filter wants it
  std::uint64_t seen = 0;           ///< the round in which it was last told of
  std::uint64_t wanted = 0;         ///< the round in which a group had last to do with it
  std::uint64_t configs_round = 0;  ///< when its configuration was last asked; 0: never
  std::uint32_t counts = 0;         ///< how often due_counts() has returned it
  bool awaits_configs = false;      ///< that request has had no response
  std::optional<Nanoseconds> retention;
  std::optional<std::uint64_t> retention_bytes;
  std::optional<bool> producers_stamp;
  std::optional<std::int64_t> min_in_sync;
  bool compacted = false;
  bool deletes = true;
  bool unclean_elections = false;
  std::vector<KafkaPartition> partitions;  ///< by number

  /// Whether a partition has no leader, or too few in-sync replicas for acks=all.
  bool has_unwritable_partition() const;
};

struct TextHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>{}(text); }
};

/// A broker as the cluster announces it.
struct KafkaAddress {
  std::int32_t id = -1;
  std::string name;  ///< "host:port" as advertised
  std::string host;
  std::uint16_t port = 0;
  std::string rack = {};
};

/// What is known of a cluster from its metadata: who leads what. No I/O.
class KafkaCluster {
 public:
  explicit KafkaCluster(NameFilter topics, std::string canary_topic = {})
      : filter_(std::move(topics)), canary_topic_(std::move(canary_topic)) {}

  void begin_round() {
    ++round_;
    wanted_.clear();
  }
  /// Before a round. `risks`: add_risks() will follow. A new `fresh_since` makes all configurations due.
  void plan_risks(bool risks, std::optional<SteadyTime> fresh_since);
  std::uint64_t round() const { return round_; }
  /// Counts the rounds in which the groups and their offsets are listed.
  void begin_listing() { ++listing_; }
  std::uint64_t listing() const { return listing_; }

  /// Takes over what a broker said of the cluster. A broker that is cut off from the others says old things
  /// for as long as it lasts: of each partition the newest leader epoch that anybody has named counts.
  void update(const wire::kafka::MetadataReply& reply);
  /// What a topic's configuration is. Its name may be one that was just deleted.
  void update(const wire::kafka::DescribeConfigsReply::Topic& said);
  void update(const wire::kafka::ListPartitionReassignmentsReply& reply);
  /// The topics whose configuration is to be asked for now, each once in a while.
  std::vector<std::string_view> due_configs();
  /// Whether some partition has a replica that is not in sync, be it only on its way to another broker.
  bool lacks_replicas() const;
  /// The brokers that lead a partition, and for each whether one of its partitions is under-replicated.
  std::map<std::int32_t, bool> leaders() const;
  /// Whether update() was called in this round.
  bool is_fresh() const { return updated_ == round_; }

  /// Whether the last reply named no topic at all.
  bool has_no_topic() const { return topics_.empty(); }

  const std::string& id() const { return id_; }
  /// Who knows of reassignments: on ZooKeeper the controller, on KRaft any broker.
  std::int32_t controller() const { return controller_; }
  /// The brokers that are alive, as the last reply had it; by id.
  const std::vector<KafkaAddress>& brokers() const { return brokers_; }
  /// Ids of brokers that should be alive: some partition's first replica is there.
  std::vector<std::int32_t> expected() const;

  /// Null: there is no such topic, or the filter does not want it.
  KafkaTopic* find(std::string_view topic);
  KafkaPartition* find(std::string_view topic, std::int32_t partition);
  /// __consumer_offsets, whatever the filter selects. Null if it is absent or hidden from the user.
  const KafkaTopic* offsets_topic() const;
  bool wants(std::string_view topic) const { return filter_.wants(topic); }
  /// A group has to do with it, so that its offsets are asked in this round.
  void want(KafkaTopic& topic);
  /// Those that groups have to do with in this round.
  const std::vector<KafkaTopic*>& wanted() const { return wanted_; }
  /// The other selected topics whose end offsets are to be read in this listing. Their counts become unknown.
  std::vector<KafkaTopic*> due_counts();

  /// The live brokers with a replica that has left the ISR, as "broker 2 (host:port)". Empty if there are
  /// none.
  std::string name_lagging_brokers() const;

  /// The canary's topic if it cannot tolerate the loss of one replica; otherwise null. Such a topic can fail
  /// while the application's topics work.
  const KafkaTopic* fragile_canary() const;
  /// Whether this round's metadata does not list the canary's topic.
  bool lacks_canary() const { return is_fresh() && !topics_.contains(canary_topic_); }

  /// The logs of the wanted topics.
  void add_logs(Facts& into) const;
  /// Adds the sizes of all selected topics. Only in a round with a listing.
  void add_sizes(Facts& into) const;
  /// Numbers of partitions; `name_of` an id is the broker's name. Only after update() in this round.
  void add_readings(Facts& into, const std::function<std::string(std::int32_t)>& name_of) const;
  /// Adds the requirements of all partitions, and risky settings. Only after update() in this round.
  void add_risks(Facts& into) const;

 private:
  /// A partition's brokers in order, each with whether it is in sync.
  using Placement = std::vector<std::pair<std::int32_t, bool>>;
  void place(const KafkaTopic& topic, const wire::kafka::MetadataReply& reply,
             const wire::kafka::MetadataReply::Topic& listed);
  void add_requirements(const Placement& placement, std::span<const KafkaTopic* const> topics,
                        Facts& into) const;
  bool has_replicated_topic() const;
  bool is_in_one_rack(const Placement& placement) const;
  void add_replication_risks(Facts& into) const;
  void update(KafkaTopic& topic, const wire::kafka::MetadataReply& reply,
              std::span<const wire::kafka::MetadataReply::Partition> said);
  bool is_live(std::int32_t broker) const;
  void discount_missing_brokers(KafkaPartition& partition, std::span<const std::int32_t> ids);
  void add_partition_gaps(std::uint64_t hidden, Facts& into) const;
  void forget_deleted();

  NameFilter filter_;
  std::string canary_topic_;
  std::uint64_t round_ = 0, listing_ = 0;
  std::uint64_t updated_ = 0;
  std::string id_;
  std::int32_t controller_ = -1;
  std::vector<KafkaAddress> brokers_;
  std::unordered_map<std::string, KafkaTopic, TextHash, std::equal_to<>> topics_;
  std::vector<KafkaTopic*> wanted_;
  // Of the last metadata.
  bool hides_brokers_ = false;       ///< some live brokers lack our listener, and so are not listed
  std::set<std::int32_t> missing_;   ///< brokers that have replicas, but are not live
  std::set<std::int32_t> lagging_;   ///< live brokers with a replica that has left the ISR
  std::set<std::int32_t> disputed_;  ///< those of them that are listed as a leader or as in sync

  bool wants_risks_ = false;
  std::map<Placement, std::vector<const KafkaTopic*>>
      placements_;            ///< in the last metadata, if risks are wanted
  bool is_outdated_ = false;  ///< that metadata has an error or an old leader epoch
  std::optional<SteadyTime> fresh_since_;
  std::uint64_t configs_from_ = 1;  ///< configurations from before this round are due
};

extern const MetricFamily kKafkaBrokers, kKafkaBrokerUp, kKafkaBrokerLeaders, kKafkaPartitions,
    kKafkaLeaderless, kKafkaUnderReplicated, kKafkaUnderMinIsr, kKafkaNotPreferred;

}  // namespace qw::probes
