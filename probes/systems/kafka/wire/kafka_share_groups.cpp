#include "probes/systems/kafka/wire/kafka_share_groups.hpp"

namespace qw::wire::kafka {
namespace {

using Reply = DescribeShareGroupOffsetsReply;

Reply::Topic read_topic(Reader& in, std::int16_t version, std::vector<Reply::Partition>& partitions) {
  Reply::Topic topic;
  topic.name = in.text();
  in.uuid();
  topic.partitions.first = static_cast<std::uint32_t>(partitions.size());
  for (std::size_t count = in.array(20); count > 0 && in.ok(); --count, ++topic.partitions.count) {
    Reply::Partition& partition = partitions.emplace_back();
    partition.index = in.int32();
    partition.start = in.int64();
    in.int32();  // leader epoch
    if (version >= 1) partition.lag = in.int64();
    partition.error = static_cast<ErrorCode>(in.int16());
    in.skip_text();  // error message
    in.skip_tags();
  }
  in.skip_tags();
  return topic;
}

}  // namespace

void DescribeShareGroupOffsetsRequest::write(Writer& out, std::int16_t /*version*/) const {
  out.array(groups.size());
  for (const std::string_view group : groups) {
    out.text(group);
    out.null_array();  // of all topics
    out.no_tags();
  }
  out.no_tags();
}

Result<Reply> Reply::read(std::string_view body, std::int16_t version, std::size_t max_elements) {
  Reader in(body, is_flexible(Api::describe_share_group_offsets, version), max_elements);
  Reply reply;
  in.int32();  // throttle time
  for (std::size_t groups = in.array(6); groups > 0 && in.ok(); --groups) {
    Group group;
    group.name = in.text();
    group.topics.first = static_cast<std::uint32_t>(reply.all_topics.size());
    for (std::size_t count = in.array(19); count > 0 && in.ok(); --count, ++group.topics.count) {
      reply.all_topics.push_back(read_topic(in, version, reply.all_partitions));
    }
    group.error = static_cast<ErrorCode>(in.int16());
    in.skip_text();  // error message
    in.skip_tags();
    reply.groups.push_back(group);
  }
  in.skip_tags();
  return finish_reply(in, Api::describe_share_group_offsets, version, std::move(reply));
}

}  // namespace qw::wire::kafka
