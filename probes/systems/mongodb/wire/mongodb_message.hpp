#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "probes/systems/mongodb/wire/bson.hpp"

/// OP_MSG, which carries one command or its reply.
namespace qw::wire::mongodb {

inline constexpr std::size_t kHeaderBytes = 16;
/// The status of a replica set with 50 members, the most that it can have, takes about 45 KB.
inline constexpr std::size_t kMaxReplyBytes = 1U << 20U;

std::string write_message(std::uint32_t id, bson::Builder command, std::string_view database = "admin");

/// The size of the body that follows the header of the reply to request `id`. Errors: protocol, too_large.
Result<std::size_t> read_header(std::string_view header, std::uint32_t id);
/// Errors: protocol.
Result<bson::Document> read_body(std::string_view body);

/// The server's error codes that the probe acts on.
enum class Code : std::uint8_t {
  other,
  unauthorized,
  unsupported,  ///< the server does not have the command
  shutting_down,
};

struct CommandError {
  Code code = Code::other;
  std::string message;
  std::string name;  ///< for Error::code(): the codeName, or else the number
};
/// Nothing if the command succeeded.
std::optional<CommandError> read_error(const bson::Document& reply);
/// The code and its name, for a failed command or write. `errmsg` can quote a document, so it is repeated
/// only if it concerns the login.
std::string describe_error(const bson::Document& failure);

}  // namespace qw::wire::mongodb
