#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/core/model/warnings.hpp"
#include "probes/systems/kafka/wire/kafka_frame.hpp"

namespace qw::probes {

/// Requests that wait for the same thing. A broker answers the requests of a connection in order, so a lane
/// gets its own connection once it has timed out.
enum class KafkaLane : std::uint8_t {
  essential,     ///< answered from memory; only these decide whether the broker is up
  groups,        ///< wait for the coordinator's queue, and for the replication of __consumer_offsets
  share_groups,  ///< wait for the leaders of the groups' partitions, so they never share a connection
  offsets,       ///< wait for the locks of partitions
  settings,      ///< of topics
  disks,
};

KafkaLane lane_of(wire::kafka::Api api);

/// The warning about a failed request of a lane that is not essential.
Warning failed_kafka_request(KafkaLane lane, const Error& error, const std::string& broker);

}  // namespace qw::probes
