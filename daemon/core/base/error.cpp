#include "daemon/core/base/error.hpp"

#include <algorithm>
#include <utility>

namespace qw {
namespace {

bool is_error_code(std::string_view code) {
  constexpr std::size_t kLongestCode = 48;
  return code.size() <= kLongestCode && std::ranges::all_of(code, [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_' ||
                  c == '-';
         });
}

}  // namespace

Error::Error(ErrorKind kind, std::string message, std::string_view code)
    : kind_(kind), code_(is_error_code(code) ? code : ""), message_(std::move(message)) {}
Error::Error(const Error&) = default;
Error::Error(Error&&) noexcept = default;
Error& Error::operator=(const Error&) = default;
Error& Error::operator=(Error&&) noexcept = default;
Error::~Error() = default;

Error Error::within(std::string_view what) const {
  return reworded(std::string(what) + ": " + message_);
}

Error Error::reworded(std::string message) const {
  Error out(kind_, std::move(message), code_);
  out.step_ = step_;
  return out;
}

Error Error::at(ErrorStep step) const {
  Error out = *this;
  if (step_ == ErrorStep::unknown || (step != ErrorStep::unknown && step < step_)) out.step_ = step;
  return out;
}

std::unexpected<Error> fail(ErrorKind kind, std::string message, std::string_view code) {
  return std::unexpected<Error>(std::in_place, kind, std::move(message), code);
}

std::unexpected<Error> fail_at(ErrorStep step, const Error& error) {
  return std::unexpected<Error>(error.at(step));
}

std::string_view name(ErrorKind kind) {
  switch (kind) {
    case ErrorKind::timeout:
      return "timeout";
    case ErrorKind::refused:
      return "refused";
    case ErrorKind::unreachable:
      return "unreachable";
    case ErrorKind::protocol:
      return "protocol";
    case ErrorKind::rejected:
      return "rejected";
    case ErrorKind::too_large:
      return "too_large";
    case ErrorKind::canceled:
      return "canceled";
    case ErrorKind::config:
      return "config";
    case ErrorKind::credentials:
      return "credentials";
    case ErrorKind::internal:
      return "internal";
  }
  return "internal";
}

}  // namespace qw
