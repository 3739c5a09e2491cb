#include "daemon/core/model/warnings.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/core/base/error_codes.hpp"

namespace qw {

std::string_view name(GapPart part) {
  static constexpr std::array<std::string_view, std::to_underlying(GapPart::write_check) + 1> kNames{
      "alarms",          "backends",   "certificates",   "clocks",      "connections",
      "consumer_groups", "events",     "leadership",     "lock_canary", "locks",
      "membership",      "partitions", "queues",         "replication", "round_trips",
      "scopes",          "staleness",  "topic_settings", "workflows",   "write_check"};
  return kNames[std::to_underlying(part)];
}

std::string_view name(GapReason reason) {
  return kGapReasonNames[std::to_underlying(reason)];
}

GapReason gap_reason(const Error& error) {
  switch (error.kind()) {
    case ErrorKind::timeout:
      return GapReason::timeout;
    case ErrorKind::rejected:
      return GapReason::permission;
    case ErrorKind::too_large:
      return GapReason::limit;
    case ErrorKind::config:
      return GapReason::missing;
    case ErrorKind::protocol:
      // Any unexpected HTTP status is a protocol error.
      if (const auto status = codes::http_status(error))
        return *status == 404 ? GapReason::missing : GapReason::unavailable;
      return GapReason::unreadable;
    case ErrorKind::refused:
    case ErrorKind::unreachable:
    case ErrorKind::canceled:
    case ErrorKind::credentials:
    case ErrorKind::internal:
      break;
  }
  return GapReason::unavailable;
}

Warning gap(GapPart part, GapReason reason, std::string text, std::string member) {
  return {.member = std::move(member),
          .text = std::move(text),
          .part = std::string(name(part)),
          .reason = reason};
}

Warning hint(std::string text, std::string member) {
  return {.member = std::move(member), .text = std::move(text)};
}

Warning missing_permission(std::string_view what, std::string_view permission, std::string member) {
  auto out =
      hint(fmt::format("the request for {} is denied, and needs {}", what, permission), std::move(member));
  out.part = kMissingPermission;
  return out;
}

}  // namespace qw
