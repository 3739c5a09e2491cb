#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "config/tls.hpp"
#include "daemon/core/net/address.hpp"

namespace qw::probes {

/// The keys that most systems have: the members and the TLS settings.
struct Access {
  std::vector<net::HostPort> members;
  bool found = false;  ///< the members come from service discovery, and there may be none yet
  config::TlsOptions tls;

  /// The members as they are named in facts.
  std::vector<std::string> member_names() const;
};

/// Declares `members` and `tls` and reads them. `members`: a sentence for the reference.
Access read_access(config::Fields& fields, std::uint16_t default_port, std::string_view members);
/// As read_access(), but an address may start with `http://`, or with `https://`, which enables TLS.
/// Unless `required` is set, the list may be empty.
Access read_http_access(config::Fields& fields, std::uint16_t default_port, std::string_view members,
                        bool required = true);

/// `username` and `password_file`.
struct Login {
  std::string username;  ///< empty: none
  config::SecretFile password;
};
/// `user`: a sentence for the reference.
Login read_login(config::Fields& fields, std::string_view user, bool required = false);

}  // namespace qw::probes
