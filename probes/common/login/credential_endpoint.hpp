#pragma once
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/base/secret.hpp"
#include "probes/common/connections/backoff_http_client.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Unlike net::Url, it keeps a query and a trailing slash, which some token endpoints need.
struct EndpointUrl {
  bool tls = false;
  net::HostPort to;
  std::string target;  ///< path and query; starts with '/'

  /// Only http and https. Errors do not quote the URL.
  static Result<EndpointUrl> parse(std::string_view text);
  bool is_loopback() const;
};

using FormFields = std::vector<std::pair<std::string_view, std::string_view>>;
net::HttpRequest form_request(std::string target, const FormFields& fields);

/// An HTTP server that issues credentials.
class CredentialEndpoint {
 public:
  /// Extracts the server's explanation from the body of an error reply.
  using Explain = std::string (*)(std::string_view body);

  /// `name` starts every error message: "AWS STS". `tls` is null for plain HTTP.
  CredentialEndpoint(const ProbeContext& context, std::string_view name, const net::HostPort& to,
                     std::shared_ptr<net::TlsContext> tls, Explain explain);

  /// The body of a reply with status 200. `secrets` are masked in errors.
  Task<Result<Secret>> exchange(net::HttpRequest request, std::vector<Secret> secrets, SteadyTime deadline);
  /// The name and the address. The path may be confidential, as it is in ECS.
  const std::string& name() const { return name_; }

 private:
  std::string name_;
  Explain explain_;
  BackoffHttpClient client_;
};

}  // namespace qw::probes
