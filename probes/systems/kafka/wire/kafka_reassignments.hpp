#pragma once
#include <cstdint>
#include <span>
#include <vector>

#include "probes/systems/kafka/wire/kafka_error.hpp"
#include "probes/systems/kafka/wire/kafka_frame.hpp"

namespace qw::wire::kafka {

/// Lists the partitions that are being reassigned. With KRaft, any broker forwards the request to the active
/// controller and waits for it. With ZooKeeper, brokers other than the controller return NOT_CONTROLLER.
struct ListPartitionReassignmentsRequest {
  static constexpr Api kApi = Api::list_partition_reassignments;
  std::int32_t timeout_ms = 1000;
  void write(Writer& out, std::int16_t version) const;
};

struct ListPartitionReassignmentsReply {
  struct Partition {
    std::int32_t index = 0;
    std::uint32_t adding = 0;  ///< new replicas, which the replica list already includes
  };
  struct Topic {
    std::string_view name;
    Run partitions;
  };
  ErrorCode error = ErrorCode::none;
  std::vector<Topic> topics;
  std::vector<Partition> all_partitions;

  std::span<const Partition> partitions(const Topic& topic) const {
    return part(all_partitions, topic.partitions);
  }
  static Result<ListPartitionReassignmentsReply> read(std::string_view body, std::int16_t version,
                                                      std::size_t max_elements = kMaxElements);
};

}  // namespace qw::wire::kafka
