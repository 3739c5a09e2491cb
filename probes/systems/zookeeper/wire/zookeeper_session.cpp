#include "probes/systems/zookeeper/wire/zookeeper_session.hpp"

#include <span>

#include "probes/wire/big_endian.hpp"

namespace qw::wire::zookeeper {
namespace {

std::string jute_int(std::size_t value) {
  std::string out(4, '\0');
  put_big_endian(std::as_writable_bytes(std::span(out)), 0, static_cast<std::uint32_t>(value));
  return out;
}

std::string jute_bytes(std::string_view bytes) {
  return jute_int(bytes.size()).append(bytes);
}

}  // namespace

std::string write_connect() {
  constexpr std::size_t kSessionMilliseconds = 40'000;
  const std::string zero_long(8, '\0');
  return jute_bytes(jute_int(0) + zero_long + jute_int(kSessionMilliseconds) + zero_long +
                    jute_bytes(std::string(16, '\0')) + '\0');
}

std::string write_failing_update(std::string_view path) {
  // Requests are sent one at a time, so all have the same ID. Versions count up from 0, and -1 matches any.
  constexpr std::size_t kRequestId = 1, kSetData = 5, kVersionMinusTwo = 0xFFFF'FFFE;
  return jute_bytes(jute_int(kRequestId) + jute_int(kSetData) + jute_bytes(path) + jute_bytes("") +
                    jute_int(kVersionMinusTwo));
}

Result<std::size_t> read_length(std::string_view head) {
  constexpr std::uint32_t kMaxReplyBytes = 4096;
  const auto length =
      head.size() == kLengthBytes ? get_big_endian<std::uint32_t>(std::as_bytes(std::span(head)), 0) : 0;
  if (length == 0 || length > kMaxReplyBytes)
    return fail(ErrorKind::protocol, "the reply is not from a ZooKeeper client port");
  return length;
}

Result<Code> read_code(std::string_view reply) {
  constexpr std::size_t kCodeAt = 12;  // after the request ID and the zxid
  if (reply.size() < kCodeAt + 4) return fail(ErrorKind::protocol, "the reply is too short");
  const auto code =
      static_cast<std::int32_t>(get_big_endian<std::uint32_t>(std::as_bytes(std::span(reply)), kCodeAt));
  if (code > 0 || code < -1000) return fail(ErrorKind::protocol, "the reply has an invalid error code");
  return static_cast<Code>(code);
}

}  // namespace qw::wire::zookeeper
