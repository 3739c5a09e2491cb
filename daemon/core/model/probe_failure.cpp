#include "daemon/core/model/probe_failure.hpp"

#include "daemon/core/base/error_codes.hpp"

namespace qw {
namespace {

bool was_closed(const Error& error) {
  const auto& code = error.code();
  return code == codes::kEndOfStream || code == "ECONNRESET" || code == "ECONNABORTED" || code == "EPIPE";
}

}  // namespace

ProbeFailure failure_of(const Error& error) {
  const auto step = error.step();
  if (step == ErrorStep::resolve) return {.word = "name not resolved"};
  if (error.code() == codes::kTlsStalled) return {.word = "TLS stalled", .host_responded = true};
  switch (error.kind()) {
    case ErrorKind::timeout:
      return {};
    case ErrorKind::unreachable:
      return {.word = "no route"};
    case ErrorKind::refused:
      return {.word = was_closed(error) ? "connection closed" : "connection refused", .host_responded = true};
    case ErrorKind::rejected:
      return {.word = step == ErrorStep::tls     ? "TLS failed"
                      : step == ErrorStep::login ? "login rejected"
                                                 : "probe rejected",
              .host_responded = true};
    case ErrorKind::protocol:
      return {.word = "unexpected reply", .host_responded = true};
    case ErrorKind::too_large:
      return {.word = "reply too large", .host_responded = true};
    case ErrorKind::canceled:
    case ErrorKind::config:
    case ErrorKind::credentials:
    case ErrorKind::internal:
      break;
  }
  return {.word = "probe failed"};
}

}  // namespace qw
