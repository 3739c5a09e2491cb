#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"

/// As much of ZooKeeper's client protocol (zookeeper.jute) as the write check needs. Requests include their
/// length.
namespace qw::wire::zookeeper {

/// Values of KeeperException.Code.
enum class Code : std::int16_t {
  ok = 0,
  bad_arguments = -8,
  no_node = -101,
  no_auth = -102,
  bad_version = -103,
  sasl_required = -124,
};

std::string write_connect();
/// A setData with a version that does not match. The ensemble commits an error transaction before it replies.
std::string write_failing_update(std::string_view path);

inline constexpr std::size_t kLengthBytes = 4;
/// The size of the reply that follows. Errors: protocol.
Result<std::size_t> read_length(std::string_view head);
/// For any request but the connect. Errors: protocol.
Result<Code> read_code(std::string_view reply);

}  // namespace qw::wire::zookeeper
