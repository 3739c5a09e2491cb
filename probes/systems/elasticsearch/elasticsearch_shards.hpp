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

extern const MetricFamily kShardsLeaderless, kShardsUnassigned;

/// Counts the shards without a primary. They change only with the cluster state, so the last result is
/// repeated until then.
class ShardHealth {
 public:
  Task<void> poll(HttpMember& member, const Answer<Status>& status, SteadyTime deadline);
  /// Of the last poll().
  void add_readings(Facts& facts) const;
  /// Sets LeadershipClaim::shard_stores, if it is known for the leader's cluster.
  void complete_claims(Facts& facts) const;

 private:
  using Version = std::tuple<std::string, std::uint64_t, std::uint64_t>;
  std::optional<Version> version_;
  wire::elasticsearch::Health health_;
  wire::elasticsearch::RedIndices red_;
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

/// The space that is left for shards. Elasticsearch involves the master in this request, and requires a
/// privilege that older accounts lack, so a refusal only leaves the figure unknown.
class ShardDisks {
 public:
  Task<void> poll(std::vector<HttpMember*> data_nodes, HeldRequests& held, SteadyTime now,
                  SteadyTime deadline);
  /// Of the last poll().
  void add_facts(Facts& facts) const;

 private:
  SteadyTime next_poll_ = SteadyTime::min();
  std::vector<std::pair<std::string, wire::elasticsearch::Node>> nodes_;
  std::vector<std::string> polled_;
  OptionalPart requests_{GapPart::alarms, "its disk space"};
};

}  // namespace qw::probes::elasticsearch
