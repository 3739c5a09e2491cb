#include "probes/systems/kafka/wire/kafka_streams_groups.hpp"

namespace qw::wire::kafka {
namespace {

using Reply = StreamsGroupDescribeReply;

template <class T>
std::uint32_t size_of(const std::vector<T>& all) {
  return static_cast<std::uint32_t>(all.size());
}

void skip_pairs(Reader& in) {
  for (std::size_t count = in.array(3); count > 0 && in.ok(); --count) {
    in.skip_text();
    in.skip_text();
    in.skip_tags();
  }
}

/// Reads internal topics. Skips them if `reply` is null.
void read_own_topics(Reader& in, Reply* reply) {
  for (std::size_t count = in.array(9); count > 0 && in.ok(); --count) {
    const std::string_view name = in.text();
    if (reply != nullptr) reply->all_sources.push_back(name);
    in.int32();  // partitions
    in.int16();  // replicas
    skip_pairs(in);
    in.skip_tags();
  }
}

void read_topology(Reader& in, Reply& reply) {
  if (in.int8() < 0) return;  // null
  in.int32();                 // epoch
  for (std::size_t count = in.array(6); count > 0 && in.ok(); --count) {
    Reply::Part part;
    part.id = in.text();
    part.sources.first = size_of(reply.all_sources);
    for (std::size_t topics = in.array(1); topics > 0 && in.ok(); --topics)
      reply.all_sources.push_back(in.text());
    for (std::size_t sinks = in.array(1); sinks > 0 && in.ok(); --sinks) in.skip_text();
    read_own_topics(in, nullptr);  // state changelog topics
    read_own_topics(in, &reply);   // repartition source topics
    part.sources.count = size_of(reply.all_sources) - part.sources.first;
    in.skip_tags();
    reply.all_parts.push_back(part);
  }
  in.skip_tags();
}

/// Skips the tasks if `reply` is null.
void read_tasks(Reader& in, Reply* reply) {
  for (std::size_t count = in.array(3); count > 0 && in.ok(); --count) {
    Reply::Tasks tasks;
    tasks.part = in.text();
    const std::size_t partitions = in.int32_array();
    if (reply != nullptr) tasks.partitions.first = size_of(reply->all_partitions);
    tasks.partitions.count = static_cast<std::uint32_t>(partitions);
    for (std::size_t i = 0; i < partitions; ++i) {
      const std::int32_t partition = in.int32();
      if (reply != nullptr) reply->all_partitions.push_back(partition);
    }
    in.skip_tags();
    if (reply != nullptr) reply->all_tasks.push_back(tasks);
  }
}

void read_assignment(Reader& in, Reply* reply) {
  read_tasks(in, reply);
  read_tasks(in, nullptr);  // on standby
  read_tasks(in, nullptr);  // warming up
  in.skip_tags();
}

void skip_offsets(Reader& in) {
  for (std::size_t count = in.array(14); count > 0 && in.ok(); --count) {
    in.skip_text();
    in.int32();
    in.int64();
    in.skip_tags();
  }
}

void read_member(Reader& in, Reply& reply) {
  in.skip_text();  // id
  in.int32();      // epoch
  in.skip_text();  // static id
  in.skip_text();  // rack
  const std::string_view client_id = in.text();
  const std::string_view client_host = in.text();
  in.int32();            // epoch of the topology
  in.skip_text();        // process
  if (in.int8() >= 0) {  // an address for interactive queries, or null
    in.skip_text();
    in.uint16();
    in.skip_tags();
  }
  skip_pairs(in);  // tags
  skip_offsets(in);
  skip_offsets(in);
  const std::size_t first_task = reply.all_tasks.size();
  read_assignment(in, &reply);
  for (auto& tasks : std::span(reply.all_tasks).subspan(first_task)) {
    tasks.client_id = client_id;
    tasks.client_host = client_host;
  }
  read_assignment(in, nullptr);  // target assignment
  in.boolean();                  // whether the member uses the classic protocol
  in.skip_tags();
}

Reply::Group read_group(Reader& in, Reply& reply) {
  Reply::Group group;
  group.error = static_cast<ErrorCode>(in.int16());
  in.skip_text();  // error message
  group.name = in.text();
  group.state = read_group_state(in.text());
  in.int32();  // epoch
  group.assignment_epoch = in.int32();
  group.parts.first = size_of(reply.all_parts);
  read_topology(in, reply);
  group.parts.count = size_of(reply.all_parts) - group.parts.first;
  group.tasks.first = size_of(reply.all_tasks);
  for (std::size_t count = in.array(27); count > 0 && in.ok(); --count, ++group.members)
    read_member(in, reply);
  group.tasks.count = size_of(reply.all_tasks) - group.tasks.first;
  in.int32();  // authorized operations
  in.skip_tags();
  return group;
}

}  // namespace

void StreamsGroupDescribeRequest::write(Writer& out, std::int16_t /*version*/) const {
  out.array(groups.size());
  for (const std::string_view group : groups) out.text(group);
  out.boolean(false);  // authorized operations
  out.no_tags();
}

Result<Reply> Reply::read(std::string_view body, std::int16_t version, std::size_t max_elements) {
  Reader in(body, is_flexible(Api::streams_group_describe, version), max_elements);
  Reply reply;
  in.int32();  // throttle time
  for (std::size_t count = in.array(20); count > 0 && in.ok(); --count) {
    reply.groups.push_back(read_group(in, reply));
  }
  in.skip_tags();
  return finish_reply(in, Api::streams_group_describe, version, std::move(reply));
}

}  // namespace qw::wire::kafka
