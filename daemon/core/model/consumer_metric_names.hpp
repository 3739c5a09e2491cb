#pragma once
#include <string_view>

/// Further names as in metric_names.hpp, which only the code for consumer lag needs.
namespace qw::metric {

inline constexpr std::string_view kConsumerOldestMessageTimestampSeconds =
    "quorumwatch_consumer_oldest_message_timestamp_seconds";
inline constexpr std::string_view kConsumerPartitionLagMessages =
    "quorumwatch_consumer_partition_lag_messages";
inline constexpr std::string_view kConsumerPartitionLagSeconds = "quorumwatch_consumer_partition_lag_seconds";

}  // namespace qw::metric
