#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/systems/elasticsearch/elasticsearch_held_requests.hpp"
#include "probes/systems/elasticsearch/elasticsearch_nodes.hpp"

namespace qw::probes::elasticsearch {

extern const MetricFamily kShardsLeaderless, kShardsUnassigned, kShardsWithoutReplica;

/// Counts the shards without a primary or a replica. They change only with the cluster state, so the last
/// result is repeated until then.
class ShardHealth {
 public:
  Task<void> poll(HttpMember& member, const Answer<Status>& status, SteadyTime deadline);
  /// Of the last poll().
  void add_readings(Facts& facts) const;
  std::optional<std::uint64_t> data_nodes() const { return health_.data_nodes; }
  /// Sets LeadershipClaim::shard_stores, if it is known for the leader's cluster.
  void complete_claims(Facts& facts) const;

 private:
  bool may_lack_replicas() const;

  using Version = std::tuple<std::string, std::uint64_t, std::uint64_t>;
  std::optional<Version> version_;
  wire::elasticsearch::Health health_;
  wire::elasticsearch::IndexHealth indices_;
  std::optional<Error> error_;
  SteadyTime retry_;
};

/// Compares each replica shard with its primary. The request grows with the number of shards, so it has its
/// own interval.
class ShardPositions {
 public:
  /// An interval of 0 disables the request.
  explicit ShardPositions(Nanoseconds interval) : interval_(interval) {}

  Task<void> poll(std::vector<HttpMember*> data_nodes, HeldRequests& held, SteadyTime now,
                  SteadyTime deadline);
  /// Of the last poll(), for those of its members that are still among `data_nodes`.
  void add_facts(const std::vector<HttpMember*>& data_nodes, Facts& facts) const;

 private:
  Nanoseconds interval_;
  std::optional<SteadyTime> polled_;
  std::vector<ShardReplicas> replicas_;
  std::vector<Warning> gaps_;
};

/// The space that is left for shards, up to the flood-stage watermark. Elasticsearch involves the master in
/// these requests, and requires privileges that older accounts lack, so a refusal is no gap.
class ShardDisks {
 public:
  Task<void> poll(std::vector<HttpMember*> data_nodes, HeldRequests& held, SteadyTime now,
                  SteadyTime deadline);
  /// Of the last poll().
  void add_facts(Facts& facts) const;

 private:
  Task<void> poll_watermark(HttpMember& member, HeldRequests& held, SteadyTime now, SteadyTime deadline);

  SteadyTime next_poll_ = SteadyTime::min(), next_watermark_ = SteadyTime::min();
  wire::elasticsearch::FloodStage flood_stage_;  ///< the whole disk until it is read
  std::vector<std::pair<std::string, wire::elasticsearch::Node>> nodes_;
  std::vector<std::string> polled_;
  OptionalPart requests_{GapPart::alarms, "its disk space", "cluster:monitor/allocation/stats"};
  std::optional<Warning> denied_watermark_;
};

}  // namespace qw::probes::elasticsearch
