#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"

/// As much of the NATS client protocol as one JetStream publication needs.
namespace qw::wire {

/// CONNECT and SUB. A password without a user is sent as a token.
std::string write_nats_greeting(std::string_view user, std::string_view password, std::string_view inbox);
std::string write_nats_publish(std::string_view subject, std::string_view inbox);

struct NatsOperation {
  enum class Kind : std::uint8_t {
    other,
    ping,
    tls_required,  ///< an INFO that demands TLS
    error,         ///< -ERR
    no_responders,
    stored,
    rejected,  ///< a JetStream error
  };
  Kind kind = Kind::other;
  std::size_t bytes = 0;  ///< that it takes up in the input
  std::string text = {};  ///< the server's words
};
/// The first operation in `input`, or nullopt if it is incomplete. Errors: protocol, too_large.
Result<std::optional<NatsOperation>> read_nats_operation(std::string_view input);

}  // namespace qw::wire
