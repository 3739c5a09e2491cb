#include "probes/systems/kafka/wire/kafka_fetch.hpp"

#include <utility>

namespace qw::wire::kafka {
namespace {

void read_partition(Reader& in, FetchReply& reply) {
  in.int32();  // partition index
  const auto error = static_cast<ErrorCode>(in.int16());
  if (reply.error == ErrorCode::none) reply.error = error;
  for (int i = 0; i < 3; ++i) in.int64();  // high watermark, last stable offset, start
  for (std::size_t count = in.array(16); count > 0 && in.ok(); --count) {
    auto& aborted = reply.aborted.emplace_back();
    aborted.producer = in.int64();
    aborted.first_offset = in.int64();
    in.skip_tags();
  }
  in.int32();  // preferred read replica
  reply.records = in.bytes();
  in.skip_tags();
}

}  // namespace

void FetchRequest::write(Writer& out, std::int16_t version) const {
  out.int32(-1);          // replica ID
  out.int32(0);           // max wait
  out.int32(0);           // min bytes
  out.int32(most_bytes);  // of the reply
  out.int8(std::to_underlying(isolation));
  out.int32(0);   // no session
  out.int32(-1);  // session epoch: do not create a session
  out.array(1);
  out.text(topic);
  out.array(1);
  out.int32(partition);
  out.int32(-1);  // leader epoch: a fresh one is refused by brokers that lag behind
  out.int64(from);
  if (version >= 12) out.int32(-1);  // last fetched epoch
  out.int64(-1);                     // log start offset, only for followers
  out.int32(most_bytes);             // of the partition
  out.no_tags();
  out.no_tags();
  out.array(0);  // forgotten topics
  out.text("");  // rack
  out.no_tags();
}

Result<FetchReply> FetchReply::read(std::string_view body, std::int16_t version, std::size_t max_elements) {
  Reader in(body, is_flexible(Api::fetch, version), max_elements);
  FetchReply reply;
  in.int32();  // throttle time
  reply.error = static_cast<ErrorCode>(in.int16());
  in.int32();  // session
  std::size_t partitions = 0;
  for (std::size_t topics = in.array(6); topics > 0 && in.ok(); --topics) {
    in.text();
    for (std::size_t count = in.array(35); count > 0 && in.ok(); --count, ++partitions) {
      read_partition(in, reply);
    }
    in.skip_tags();
  }
  in.skip_tags();
  if (partitions > 1) in.refuse("expected exactly one partition");
  const auto end = in.end(print(Api::fetch, version));
  if (!end) return std::unexpected(end.error());
  if (partitions == 0 && reply.error == ErrorCode::none) reply.error = ErrorCode::throttling_quota_exceeded;
  if (reply.error == ErrorCode::none) return reply;
  FetchReply refusal;
  refusal.error = reply.error;
  return refusal;
}

}  // namespace qw::wire::kafka
