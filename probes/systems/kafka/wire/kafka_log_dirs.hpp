#pragma once
#include <vector>

#include "probes/systems/kafka/wire/kafka_frame.hpp"

namespace qw::wire::kafka {

/// The disk space of a broker's log directories, since Kafka 3.3. Needs Describe on the cluster.
struct DescribeLogDirsRequest {
  static constexpr Api kApi = Api::describe_log_dirs;
  void write(Writer& out, std::int16_t version) const;
};

struct DescribeLogDirsReply {
  struct Directory {
    std::string_view path;
    std::uint64_t used = 0, size = 0;
  };
  std::vector<Directory> directories;  ///< only those whose space is known

  static Result<DescribeLogDirsReply> read(std::string_view body, std::int16_t version);
};

}  // namespace qw::wire::kafka
