#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "probes/systems/kafka/wire/kafka_writer.hpp"

/// The part of the Kafka protocol that reading needs (kafka.apache.org, "Kafka protocol guide"): requests to
/// bytes and replies to plain values, without I/O. A request type has `kApi` and `write(Writer&, version)`; a
/// reply type has `read(body, version)`. Names in replies are views into the body, raw as the broker sent
/// them: keep the body, and `sanitize` before they become a label or a message.
namespace qw::wire::kafka {

/// The requests that we know, by their key on the wire.
enum class Api : std::int16_t {
  fetch = 1,
  list_offsets = 2,
  metadata = 3,
  offset_fetch = 9,
  find_coordinator = 10,
  describe_groups = 15,
  list_groups = 16,
  sasl_handshake = 17,
  api_versions = 18,
  describe_configs = 32,
  describe_log_dirs = 35,
  sasl_authenticate = 36,
  list_partition_reassignments = 46,
  describe_quorum = 55,
  describe_cluster = 60,
  consumer_group_describe = 69,
  streams_group_describe = 89,
  describe_share_group_offsets = 90,
};

struct VersionRange {
  std::int16_t lowest = 0;
  std::int16_t highest = 0;
  bool operator==(const VersionRange&) const = default;
};

/// What we speak of one request.
struct ApiSupport {
  Api api;
  std::string_view name;  ///< "OffsetFetch"
  VersionRange versions;
  std::int16_t first_flexible;   ///< from here on in the flexible encoding (INT16_MAX: never)
  std::int16_t first_throttled;  ///< from here on its reply begins with read_throttle_ms() (INT16_MAX: never)
};
const ApiSupport& support_of(Api api);
std::span<const ApiSupport> supported_apis();
bool is_flexible(Api api, std::int16_t version);
/// "OffsetFetch v8", for messages.
std::string print(Api api, std::int16_t version);
/// The versions in which a request is written: all that we speak, or the part that the type names where
/// others mean something else.
template <class Request>
VersionRange versions_of() {
  if constexpr (requires { Request::kVersions; }) {
    return Request::kVersions;
  } else {
    return support_of(Request::kApi).versions;
  }
}
/// The highest version that both speak; nothing when there is none.
std::optional<std::int16_t> common_version(VersionRange ours, VersionRange theirs);

/// A whole request, with its size in front: what goes to the socket.
template <class Request>
std::string encode(const Request& request, std::int16_t version, std::int32_t correlation,
                   std::string_view client_id);

/// Bytes of the size in front of each reply.
inline constexpr std::size_t kSizeBytes = 4;
/// What the size (the first four bytes) announces. Errors: protocol (less than a header), too_large.
Result<std::size_t> read_frame_size(std::string_view size, std::size_t max_bytes);

/// A reply (without its size): the number of the request that it answers, and the content.
struct ReplyHead {
  std::int32_t correlation = 0;
  std::string_view body;
};
/// `api` and `version` are those of the request: the header itself does not say.
Result<ReplyHead> read_reply_head(Api api, std::int16_t version, std::string_view frame);
/// For how long the broker reads nothing more from this connection, since we are beyond a quota.
std::int32_t read_throttle_ms(Api api, std::int16_t version, std::string_view body);
/// Returns `reply` if `in` has read the whole body without an error.
template <class Reply>
Result<Reply> finish_reply(const Reader& in, Api api, std::int16_t version, Reply reply) {
  if (const auto end = in.end(print(api, version)); !end) return std::unexpected(end.error());
  return reply;
}

/// A run of elements in a vector that holds those of many owners: a reply of 50,000 offsets is three vectors
/// rather than thousands.
struct Run {
  std::uint32_t first = 0;
  std::uint32_t count = 0;
};
template <class T>
std::span<const T> part(const std::vector<T>& all, Run run) {
  return std::span(all).subspan(run.first, run.count);
}

// The two halves of encode().
Writer begin_request(Api api, std::int16_t version, std::int32_t correlation, std::string_view client_id);
std::string end_request(Writer&& writer);

template <class Request>
std::string encode(const Request& request, std::int16_t version, std::int32_t correlation,
                   std::string_view client_id) {
  Writer writer = begin_request(Request::kApi, version, correlation, client_id);
  request.write(writer, version);
  return end_request(std::move(writer));
}

}  // namespace qw::wire::kafka
