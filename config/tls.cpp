#include "config/tls.hpp"

namespace qw::config {

void tls_fields(Fields& fields, TlsOptions& options) {
  options.enabled =
      fields.object("tls", "Enables TLS. An empty mapping uses the system's CAs.", [&options](Fields& tls) {
        tls.optional(
            "ca_file", &options.ca_file,
            "PEM file of the CAs used to verify the server's certificate. Defaults to the system's CAs.");
        tls.optional("cert_file", &options.cert_file,
                     "PEM file of the client certificate, for servers that require one.");
        tls.optional("key_file", &options.key_file, "PEM file of the private key of cert_file.");
        tls.optional("server_name", &options.server_name,
                     "Name to verify the server's certificate against. Defaults to the host in its address.");
        tls.optional("insecure_skip_verify", &options.insecure_skip_verify,
                     "Disables certificate verification. A man in the middle can then read the password.");
        tls.check("cert_file", options.cert_file.value.empty() || !options.key_file.value.empty(),
                  "requires key_file");
        tls.check("key_file", options.key_file.value.empty() || !options.cert_file.value.empty(),
                  "requires cert_file");
      });
}

}  // namespace qw::config
