#pragma once
#include <array>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace qw {

/// Why something could not be done. "Bad news about a target" is never an Error: that is a fact or a sample.
enum class ErrorKind : std::uint8_t {
  timeout,      ///< the deadline passed
  refused,      ///< nobody listens there, or the connection was reset
  unreachable,  ///< no route, no such host, name does not resolve
  protocol,     ///< the reply is not what the protocol allows
  rejected,     ///< the target understood and said no (wrong password, missing right, wrong certificate)
  too_large,    ///< a cap of ours was exceeded
  canceled,     ///< we are stopping
  config,       ///< the user's input is wrong
  credentials,  ///< we could not obtain a token for the login, so the target was not contacted
  internal,     ///< our own resources: descriptors, memory
};

/// The kind's name as it appears in labels and JSON ("timeout", "too_large").
std::string_view name(ErrorKind kind);

/// The step of an exchange with a server that failed, in the order in which they happen.
enum class ErrorStep : std::uint8_t { unknown, resolve, connect, tls, login, request };
inline constexpr std::array<std::string_view, 6> kErrorStepNames{"unknown", "resolve", "connect",
                                                                 "tls",     "login",   "request"};

/// What went wrong, outside in: "etcd control-plane: 10.0.0.3:2379: connection refused". Lower case, no full
/// stop, and never a secret. The message is for people: code decides by kind(), step() and code(), and
/// tests/lint/errors enforces that.
class Error {
 public:
  /// `code` is the server's or the kernel's (error_codes.hpp). Recordings keep it even when they are
  /// anonymised, so it is dropped unless it consists of up to 48 letters, digits, '_' and '-'.
  Error(ErrorKind kind, std::string message, std::string_view code = {});
  // Not inline, because nearly every function would contain them.
  Error(const Error&);
  Error(Error&&) noexcept;
  Error& operator=(const Error&);
  Error& operator=(Error&&) noexcept;
  ~Error();

  ErrorKind kind() const noexcept { return kind_; }
  ErrorStep step() const noexcept { return step_; }
  /// Empty if there is none.
  const std::string& code() const noexcept { return code_; }
  const std::string& message() const noexcept { return message_; }

  /// The same error seen from one layer further out.
  Error within(std::string_view what) const;
  /// The same error with another message.
  Error reworded(std::string message) const;
  /// The same error, attributed to `step` unless it already belongs to an earlier one. So a login may claim
  /// the failure of its request, but not that of the connection that it opened.
  Error at(ErrorStep step) const;

  bool operator==(const Error&) const = default;

 private:
  ErrorKind kind_;
  ErrorStep step_ = ErrorStep::unknown;
  std::string code_;
  std::string message_;
};

template <class T>
using Result = std::expected<T, Error>;

/// `return fail(ErrorKind::protocol, "no raft.status");`
std::unexpected<Error> fail(ErrorKind kind, std::string message, std::string_view code = {});
/// `co_return fail_at(ErrorStep::login, reply.error());`
std::unexpected<Error> fail_at(ErrorStep step, const Error& error);

}  // namespace qw
