#pragma once
#include <cstdint>
#include <span>
#include <vector>

#include "probes/systems/kafka/wire/kafka_groups.hpp"

namespace qw::wire::kafka {

/// Groups that use the Streams rebalance protocol (KIP-1071; Kafka 4.1 and later). DescribeGroupsRequest
/// reports them as Dead.
struct StreamsGroupDescribeRequest {
  static constexpr Api kApi = Api::streams_group_describe;
  std::vector<std::string_view> groups;
  void write(Writer& out, std::int16_t version) const;
};

struct StreamsGroupDescribeReply {
  /// A subtopology.
  struct Part {
    std::string_view id;
    Run sources;  ///< in all_sources: its source topics, including repartition topics
  };
  /// The partitions of a subtopology that are assigned to a member.
  struct Tasks {
    std::string_view part;
    Run partitions;
    std::string_view client_id;  ///< of the member
    std::string_view client_host;
  };
  struct Group {
    ErrorCode error = ErrorCode::none;  ///< invalidates all fields but the name
    std::string_view name;
    GroupState state = GroupState::unknown;
    std::int32_t assignment_epoch = -1;  ///< the epoch that the target assignment was made for
    std::uint32_t members = 0;
    Run parts;  ///< empty until a member has sent the topology
    Run tasks;  ///< of all members
  };
  std::vector<Group> groups;
  std::vector<Part> all_parts;
  std::vector<std::string_view> all_sources;
  std::vector<Tasks> all_tasks;
  std::vector<std::int32_t> all_partitions;

  std::span<const Part> parts(const Group& group) const { return part(all_parts, group.parts); }
  std::span<const std::string_view> sources(const Part& of) const { return part(all_sources, of.sources); }
  std::span<const Tasks> tasks(const Group& group) const { return part(all_tasks, group.tasks); }
  std::span<const std::int32_t> partitions(const Tasks& of) const {
    return part(all_partitions, of.partitions);
  }
  static Result<StreamsGroupDescribeReply> read(std::string_view body, std::int16_t version,
                                                std::size_t max_elements = kMaxElements);
};

}  // namespace qw::wire::kafka
