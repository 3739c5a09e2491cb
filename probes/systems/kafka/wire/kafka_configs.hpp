#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "probes/systems/kafka/wire/kafka_error.hpp"
#include "probes/systems/kafka/wire/kafka_frame.hpp"

namespace qw::wire::kafka {

/// How long topics keep their messages, by age and by size, whether they are compacted, whose time stamps
/// they have, and how many replicas a safe write needs; with the defaults of the broker applied. Needs the
/// right DescribeConfigs on the topics.
struct DescribeConfigsRequest {
  static constexpr Api kApi = Api::describe_configs;
  std::vector<std::string_view> topics;
  void write(Writer& out, std::int16_t version) const;
};

struct DescribeConfigsReply {
  struct Topic {
    ErrorCode error = ErrorCode::none;
    std::string_view name;
    std::optional<std::int64_t> retention_ms;     ///< -1: unlimited; nothing: not told, or not a number
    std::optional<std::int64_t> retention_bytes;  ///< of a partition; as retention_ms
    std::optional<bool> deletes;                  ///< cleanup.policy has `delete`
    std::optional<bool> compacts;                 ///< cleanup.policy has `compact`
    std::optional<bool> producers_stamp;          ///< message.timestamp.type is CreateTime
    std::optional<std::int64_t> min_in_sync;      ///< min.insync.replicas
    bool unclean_elections = false;
  };
  std::vector<Topic> topics;

  static Result<DescribeConfigsReply> read(std::string_view body, std::int16_t version,
                                           std::size_t max_elements = kMaxElements);
};

}  // namespace qw::wire::kafka
