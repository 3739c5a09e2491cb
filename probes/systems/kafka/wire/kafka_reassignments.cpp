#include "probes/systems/kafka/wire/kafka_reassignments.hpp"

namespace qw::wire::kafka {

void ListPartitionReassignmentsRequest::write(Writer& out, std::int16_t /*version*/) const {
  out.int32(timeout_ms);
  out.null_array();  // of all topics
  out.no_tags();
}

Result<ListPartitionReassignmentsReply> ListPartitionReassignmentsReply::read(std::string_view body,
                                                                              std::int16_t version,
                                                                              std::size_t max_elements) {
  Reader in(body, is_flexible(Api::list_partition_reassignments, version), max_elements);
  ListPartitionReassignmentsReply reply;
  in.int32();  // throttle time
  reply.error = static_cast<ErrorCode>(in.int16());
  in.skip_text();  // error message
  for (std::size_t topics = in.array(3); topics > 0 && in.ok(); --topics) {
    Topic topic;
    topic.name = in.text();
    topic.partitions.first = static_cast<std::uint32_t>(reply.all_partitions.size());
    for (std::size_t count = in.array(8); count > 0 && in.ok(); --count, ++topic.partitions.count) {
      Partition& partition = reply.all_partitions.emplace_back();
      partition.index = in.int32();
      in.skip_int32s();  // all replicas
      partition.adding = static_cast<std::uint32_t>(in.int32_array());
      for (std::uint32_t i = 0; i < partition.adding && in.ok(); ++i) in.int32();
      in.skip_int32s();  // removing replicas
      in.skip_tags();
    }
    in.skip_tags();
    reply.topics.push_back(topic);
  }
  in.skip_tags();
  return finish_reply(in, Api::list_partition_reassignments, version, std::move(reply));
}

}  // namespace qw::wire::kafka
