#include "probes/common/login/aws_tokens.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/common/login/aws_credentials.hpp"
#include "probes/common/login/sigv4.hpp"

namespace qw::probes {

LoginTokens::Sign msk_signer(std::string region) {
  std::string host = fmt::format("kafka.{}.amazonaws.com", region);
  const Sigv4Request request{.service = "kafka-cluster",
                             .region = std::move(region),
                             .host = std::move(host),
                             .query = {{"Action", "kafka-cluster:Connect"}}};
  return [request](const Credentials& credentials, const net::HostPort&, WallTime now) {
    // AWS's signers add the user agent after signing, and encode the URL as base64url without padding.
    const Secret url(
        fmt::format("https://{}&User-Agent=quorumwatch", presign(request, credentials, now).reveal()));
    std::string token = net::base64(url.reveal());
    std::ranges::replace(token, '+', '-');
    std::ranges::replace(token, '/', '_');
    std::erase(token, '=');
    return Secret(std::move(token));
  };
}

LoginTokens::Sign rds_signer(std::string region, std::string user, std::string server_name) {
  const Sigv4Request request{.service = "rds-db",
                             .region = std::move(region),
                             .host = std::move(server_name),
                             .query = {{"Action", "connect"}, {"DBUser", std::move(user)}}};
  return [request](const Credentials& credentials, const net::HostPort& member, WallTime now) {
    auto for_member = request;
    const net::HostPort endpoint{request.host.empty() ? member.host : request.host, member.port};
    for_member.host = lower_case(endpoint.print());
    return presign(for_member, credentials, now);
  };
}

LoginTokens::Sign elasticache_signer(std::string region, std::string user, std::string_view cache_name,
                                     bool serverless) {
  // ElastiCache stores the name in lower case.
  Sigv4Request request{.service = "elasticache",
                       .region = std::move(region),
                       .host = lower_case(cache_name),
                       .query = {{"Action", "connect"}, {"User", std::move(user)}}};
  if (serverless) request.query.emplace_back("ResourceType", "ServerlessCache");
  return [request](const Credentials& credentials, const net::HostPort&, WallTime now) {
    return presign(request, credentials, now);
  };
}

std::shared_ptr<LoginTokens> make_aws_tokens(const ProbeContext& context, const AwsIamOptions& options,
                                             LoginTokens::Sign sign) {
  if (!options.enabled) return nullptr;
  auto source = std::make_shared<AwsCredentials>(context, options, AwsEnvironment::current());
  return std::make_shared<LoginTokens>(
      context, "AWS credentials", [source](SteadyTime deadline) { return source->fetch(deadline); },
      std::move(sign));
}

}  // namespace qw::probes
