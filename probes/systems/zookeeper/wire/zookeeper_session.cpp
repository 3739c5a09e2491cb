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

/// Requests are sent one at a time, so all have the same ID.
std::string jute_request(std::size_t type, std::string_view path, std::string_view rest) {
  return jute_bytes((jute_int(1) + jute_int(type) + jute_bytes(path) + jute_bytes("")).append(rest));
}

}  // namespace

std::string write_connect() {
  constexpr std::size_t kSessionMilliseconds = 40'000;
  const std::string zero_long(8, '\0');
  return jute_bytes(jute_int(0) + zero_long + jute_int(kSessionMilliseconds) + zero_long +
                    jute_bytes(std::string(16, '\0')) + '\0');
}

std::string write_set_data(std::string_view path) {
  constexpr std::size_t kSetData = 5, kAnyVersion = 0xFFFF'FFFF;
  return jute_request(kSetData, path, jute_int(kAnyVersion));
}

std::string write_create(std::string_view path) {
  constexpr std::size_t kCreate = 1, kAllPermissions = 31;
  return jute_request(
      kCreate, path,
      jute_int(1) + jute_int(kAllPermissions) + jute_bytes("world") + jute_bytes("anyone") + jute_int(0));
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
