#pragma once
#include <memory>
#include <span>
#include <vector>

#include "probes/signals/consumers/consumer_overflow.hpp"
#include "probes/signals/consumers/lag_seconds.hpp"
#include "probes/signals/consumers/partition_owners.hpp"
#include "probes/signals/consumers/topic_counts.hpp"

namespace qw::signals {

/// A group on a topic, ready to be written.
struct ConsumerReport {
  const Group* group;
  Consumer* consumer;
  LagSummary sum;
  bool told;  ///< in this round; else nothing but that it is unknown
  std::optional<WallTime> oldest_timestamp = std::nullopt;  ///< LagSummary::claimed on the wall clock
  PartitionOwners::Owners owners = nullptr;
  bool is_configured = false;  ///< set only if not all consumers can have series
};

/// Writes the samples of all groups and topics, at most `detail.series_limit` series. The unhealthy ones that
/// do not fit go to `overflow`, which may be null. Returns how many groups on topics are left out.
std::size_t write_consumers(std::vector<ConsumerReport>& reports, TopicCounts& topics,
                            const ConsumerDetail& detail, std::uint32_t round, Samples& out,
                            ConsumerOverflow* overflow);

/// The names that kafka-lag-exporter gave its series, under a limit of their own.
void write_kafka_lag_exporter(const std::vector<ConsumerReport>& reports, PartitionLogs& logs,
                              const ConsumerDetail& detail, std::uint32_t round, Samples& out);

std::span<const MetricFamily* const> consumer_families();
std::span<const MetricFamily* const> kafka_lag_exporter_families();

}  // namespace qw::signals
