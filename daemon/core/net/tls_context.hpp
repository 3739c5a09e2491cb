#pragma once
#include <boost/asio/ssl/context.hpp>
#include <string>

#include "daemon/core/net/certificate.hpp"
#include "daemon/core/net/stream.hpp"

namespace qw::net {

/// What TlsContext holds; only daemon/core/net looks inside.
struct TlsContext::Impl {
  Impl() : context(asio::ssl::context::tls_client) {}

  /// Prepares one connection: server name indication, and the name or address that the certificate must bear.
  Result<void> prepare(SSL* ssl, const std::string& host) const;

  asio::ssl::context context;
  std::string server_name;
  bool verify = true;
  bool system_roots = true;  ///< there is no ca_file
};

/// Adjusts a prepared connection that only reads the server's certificates.
void prepare_inspection(SSL* ssl, KeyType key_type);
/// What the handshake with `host` showed. `errors` are all X509_V_ERR_ codes of the verification.
Served served_by(const SSL* ssl, const TlsContext::Impl& context, const std::string& host,
                 const std::vector<int>& errors);

}  // namespace qw::net
