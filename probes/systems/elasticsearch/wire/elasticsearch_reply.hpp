#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// Requests that an Elasticsearch or OpenSearch node answers without its master, and their replies.
namespace qw::wire::elasticsearch {

/// The index pattern matches nothing, which keeps the node from serialising the mappings.
inline constexpr std::string_view kStatePath =
    "/_cluster/state/version,master_node,nodes,blocks,metadata/quorumwatch-no-index*?local=true&filter_path="
    "cluster_uuid,version,master_node,nodes.*.name,nodes.*.version,blocks.global.*.retryable,"
    "blocks.indices.*.12.retryable,metadata.cluster_coordination";

/// kStatePath for Elasticsearch 9.2 and later, which always respond locally and deprecate the parameter.
std::string state_path_without_local();

/// The cluster state that a node applied last.
struct State {
  std::string cluster_uuid;  ///< empty until the node has joined a cluster
  std::uint64_t version = 0;
  std::uint64_t term = 0;                    ///< 0 until the node has joined a cluster
  std::string master;                        ///< a node ID; empty if the node has no master
  std::map<std::string, std::string> nodes;  ///< names by ID; outdated without a master
  std::set<std::string> voters;
  std::map<std::string, std::string> exclusions;  ///< names by ID
  bool recovered = true;                          ///< false: the cluster blocks all reads and writes
  bool read_only = false;
  bool blocks_new_indices = false;
  bool deprecates_local = false;     ///< all nodes run Elasticsearch 9.2 or later
  std::vector<std::string> flooded;  ///< indices with the block of the flood-stage disk watermark
};
Result<State> parse_state(std::string_view body);

inline constexpr std::string_view kNodePath =
    "/_nodes/_local/stats/jvm,thread_pool,breaker,indexing_pressure?filter_path=nodes.*.name,nodes.*.roles,"
    "nodes.*.timestamp,nodes.*.jvm.uptime_in_millis,nodes.*.thread_pool.write,nodes.*.thread_pool.search,"
    "nodes.*.breakers.parent.tripped,nodes.*.indexing_pressure.memory.total.*_rejections";
/// kNodePath for Elasticsearch before 7.9, which rejects a metric that it does not know.
std::string node_path_without_indexing_pressure();

inline constexpr std::string_view kDiskPath =
    "/_nodes/_local/stats/fs?filter_path=nodes.*.roles,nodes.*.fs.total";

struct ThreadPool {
  std::uint64_t queued = 0;
  std::uint64_t completed = 0;
  std::uint64_t rejected = 0;
};

/// The node that answered.
struct Node {
  std::string id;
  bool master_eligible = false;
  bool voting_only = false;
  bool holds_data = false;
  std::optional<WallTime> time;
  std::optional<Nanoseconds> uptime = std::nullopt;
  ThreadPool writes = {}, searches = {};
  std::uint64_t disk_used = 0, disk_size = 0;
  std::optional<std::uint64_t> pressure_rejections = std::nullopt;  ///< of writes, by indexing pressure
  std::optional<std::uint64_t> breaker_trips = std::nullopt;        ///< of the parent circuit breaker
};
Result<Node> parse_node(std::string_view body);

inline constexpr std::string_view kWatermarkPath =
    "/_cluster/"
    "settings?include_defaults=true&flat_settings=true&filter_path=*.cluster*disk*threshold_enabled,"
    "*.cluster*disk*watermark*flood_stage*";

/// The disk usage at which a node's indices become read-only.
struct FloodStage {
  double used_ratio = 1;
  /// The stage is not reached while this much space is free.
  std::optional<double> free_bytes = std::nullopt;

  /// How much of a disk may be used.
  double limit_of(double disk_size) const;
};
Result<FloodStage> parse_flood_stage(std::string_view body);

inline constexpr std::string_view kHealthPath =
    "/_cluster/health?local=true&filter_path=status,number_of_data_nodes,unassigned_shards,"
    "delayed_unassigned_shards,initializing_shards";

struct Health {
  bool red = false;
  std::optional<std::uint64_t> data_nodes;
  std::optional<std::uint64_t> unassigned;
  std::uint64_t delayed = 0;  ///< unassigned shards that wait for their node to return
  std::uint64_t initializing = 0;
};
Result<Health> parse_health(std::string_view body);

inline constexpr std::string_view kIndicesPath =
    "/_cluster/health?local=true&level=indices&filter_path=indices.*.status,indices.*.number_of_shards,"
    "indices.*.active_primary_shards,indices.*.active_shards,indices.*.initializing_shards,"
    "indices.*.number_of_replicas";

struct AffectedShards {
  std::uint64_t count = 0;
  std::vector<std::string> indices;
};
struct IndexHealth {
  /// An index that is being created or restored has inactive primaries too, but is not red.
  AffectedShards without_primary;
  /// A lower bound. Their index should have replicas, and none is active or being recovered.
  AffectedShards without_replica;
};
Result<IndexHealth> parse_index_health(std::string_view body);

inline constexpr std::string_view kShardsPath =
    "/_nodes/_local/stats/indices/docs?level=shards&filter_path=nodes.*.indices.shards.*.*.routing,"
    "nodes.*.indices.shards.*.*.seq_no";

/// A node's active shard copies by name ("logs[0]"), with the number of operations in each.
struct Shards {
  std::map<std::string, std::uint64_t> primaries;
  std::map<std::string, std::uint64_t> replicas;
};
Result<Shards> parse_shards(std::string_view body);

/// The reason in the body of an error reply, if it has the server's usual form.
std::optional<std::string> parse_error_reason(std::string_view body);

}  // namespace qw::wire::elasticsearch
