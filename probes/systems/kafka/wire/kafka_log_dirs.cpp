#include "probes/systems/kafka/wire/kafka_log_dirs.hpp"

namespace qw::wire::kafka {

void DescribeLogDirsRequest::write(Writer& out, std::int16_t /*version*/) const {
  out.array(0);  // topics
  out.no_tags();
}

Result<DescribeLogDirsReply> DescribeLogDirsReply::read(std::string_view body, std::int16_t version) {
  constexpr std::size_t kMaxDirectories = 64;
  Reader in(body, is_flexible(Api::describe_log_dirs, version), kMaxElements);
  DescribeLogDirsReply reply;
  in.int32();  // throttle time
  in.int16();  // an error leaves the list empty
  for (std::size_t count = in.array(21); count > 0 && in.ok(); --count) {
    in.int16();  // an error leaves the sizes at -1
    const auto path = in.text();
    // Some versions name every topic, without its partitions.
    for (std::size_t topics = in.array(3); topics > 0 && in.ok(); --topics) {
      in.skip_text();
      if (in.array(22) > 0) in.refuse("partitions that were not requested");
      in.skip_tags();
    }
    const auto size = in.int64();
    const auto usable = in.int64();
    in.skip_tags();
    if (usable >= 0 && usable <= size && reply.directories.size() < kMaxDirectories)
      reply.directories.push_back(
          {path, static_cast<std::uint64_t>(size - usable), static_cast<std::uint64_t>(size)});
  }
  in.skip_tags();
  return finish_reply(in, Api::describe_log_dirs, version, std::move(reply));
}

}  // namespace qw::wire::kafka
