#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"

/// As much of the NATS client protocol as one JetStream publication needs.
namespace qw::wire {

inline constexpr std::string_view kNatsCheckSubject = "quorumwatch.write_check";

/// A password without a user is sent as a token.
std::string write_nats_connect(std::string_view user, std::string_view password);
/// An empty message that no other stream than `stream` stores. Only the first reply is delivered.
std::string write_nats_publish(std::string_view stream, std::string_view inbox);

struct NatsOperation {
  enum class Kind : std::uint8_t {
    other,
    ping,
    tls_required,  ///< an INFO that demands TLS
    error,         ///< -ERR
    no_responders,
    stored,
    unsuitable_stream,  ///< a JetStream error that is due to the stream's own settings
    rejected,           ///< any other JetStream error
  };
  Kind kind = Kind::other;
  std::size_t bytes = 0;  ///< that it takes up in the input
  std::string text = {};  ///< the server's words
};
/// The first operation in `input`, or nullopt if it is incomplete. Errors: protocol, too_large.
Result<std::optional<NatsOperation>> read_nats_operation(std::string_view input);

}  // namespace qw::wire
