#pragma once
#include <cstdint>
#include <span>
#include <vector>

#include "probes/systems/kafka/wire/kafka_error.hpp"
#include "probes/systems/kafka/wire/kafka_frame.hpp"

namespace qw::wire::kafka {

/// The progress of share groups (KIP-932; Kafka 4.1 and later). A group has processed all messages before its
/// start offset, and possibly some after it. Send the request to the groups' coordinator.
struct DescribeShareGroupOffsetsRequest {
  static constexpr Api kApi = Api::describe_share_group_offsets;
  std::vector<std::string_view> groups;
  void write(Writer& out, std::int16_t version) const;
};

struct DescribeShareGroupOffsetsReply {
  struct Partition {
    std::int64_t start = -1;  ///< -1: the group has not consumed this partition
    std::int64_t lag = -1;    ///< in messages; -1: not reported (v0)
    std::int32_t index = 0;
    ErrorCode error = ErrorCode::none;
  };
  struct Topic {
    std::string_view name;
    Run partitions;
  };
  struct Group {
    std::string_view name;
    ErrorCode error = ErrorCode::none;
    Run topics;
  };
  std::vector<Group> groups;
  std::vector<Topic> all_topics;
  std::vector<Partition> all_partitions;

  std::span<const Topic> topics(const Group& group) const { return part(all_topics, group.topics); }
  std::span<const Partition> partitions(const Topic& topic) const {
    return part(all_partitions, topic.partitions);
  }
  static Result<DescribeShareGroupOffsetsReply> read(std::string_view body, std::int16_t version,
                                                     std::size_t max_elements = kMaxElements);
};

}  // namespace qw::wire::kafka
