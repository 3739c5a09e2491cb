#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/core/base/error.hpp"

/// The usual mistakes in a target's TLS and login settings, and the keys that fix them. A client identifies
/// the mistake from its protocol, and takes the wording from here.
namespace qw::net {

/// "maybe" means that the error has other possible causes.
enum class Mistake : std::uint8_t {
  tls_missing,
  maybe_tls_missing,
  maybe_tls_missing_or_wrong_port,
  tls_unwanted,
  maybe_tls_unwanted,
  unknown_ca,
  wrong_server_name,
  client_certificate_missing,
  maybe_client_certificate_missing,
  client_certificate_rejected,
  maybe_client_certificate_rejected,
  maybe_sasl_missing,
  wrong_port,
};

std::string_view fix_for(Mistake mistake);
/// Appends the fix to the message, if there is a mistake.
Error with_fix(const Error& error, std::optional<Mistake> mistake);

/// The mistake behind a TLS error of libpq or MariaDB Connector/C, which report such errors only as text.
std::optional<Mistake> find_tls_mistake(std::string_view library_text);

inline constexpr std::string_view kPasswordKeys = "'username' and 'password_file'";
inline constexpr std::string_view kTokenKeys = "'token_file'";

/// For a server that requires a login, if the target has none. `keys` are those that configure the login.
Error with_missing_login_fix(const Error& error, std::string_view keys = kPasswordKeys);
/// For a server that rejects the target's login. `other_cause` is a mistake that gives the same error.
Error with_wrong_login_fix(const Error& error, std::string_view keys = kPasswordKeys,
                           std::optional<Mistake> other_cause = std::nullopt);

}  // namespace qw::net
