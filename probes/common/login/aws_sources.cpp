#include "probes/common/login/aws_sources.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kRelativeUri = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
constexpr std::string_view kFullUri = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
/// The ECS agent, then the EKS Pod Identity agent.
constexpr std::array<std::string_view, 3> kContainerAgents{"169.254.170.2", "169.254.170.23", "fd00:ec2::23"};

Result<EndpointUrl> url_from(std::string_view variable, std::string_view text) {
  auto url = EndpointUrl::parse(text);
  if (!url) return std::unexpected(url.error().within(variable));
  return url;
}

std::unexpected<Error> needs_https(std::string_view variable) {
  return fail(ErrorKind::config, fmt::format("{}: the URL must use https:// for this host", variable));
}

}  // namespace

AwsEnvironment AwsEnvironment::current() {
  AwsEnvironment out;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const auto equals = text.find('=');
    if (equals != std::string_view::npos && (text.starts_with("AWS_") || text.starts_with("HOME=")))
      out.variables.emplace(text.substr(0, equals), Secret(std::string(text.substr(equals + 1))));
  }
  return out;
}

std::string_view AwsEnvironment::operator[](std::string_view name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? std::string_view() : trim(found->second.reveal());
}

Result<AwsSource> choose_aws_source(const AwsIamOptions& options, const AwsEnvironment& environment,
                                    bool has_profile) {
  const auto is_set = [&environment](std::string_view name) { return !environment[name].empty(); };
  if (options.credentials == "environment") return AwsSource::environment;
  if (options.credentials == "web_identity") return AwsSource::web_identity;
  if (options.credentials == "container") return AwsSource::container;
  if (options.credentials == "instance_profile") return AwsSource::instance_profile;
  if (options.credentials == "file" || !options.credentials_file.source.empty() || !options.profile.empty())
    return AwsSource::file;
  if (is_set("AWS_ACCESS_KEY_ID")) return AwsSource::environment;
  if (is_set("AWS_WEB_IDENTITY_TOKEN_FILE")) return AwsSource::web_identity;
  if (has_profile || is_set("AWS_PROFILE") || is_set("AWS_SHARED_CREDENTIALS_FILE")) return AwsSource::file;
  if (is_set(kRelativeUri) || is_set(kFullUri)) return AwsSource::container;
  return fail(ErrorKind::config,
              "found no environment keys, web identity token, credentials file or container endpoint; on "
              "EC2, set 'credentials: instance_profile'");
}

Nanoseconds aws_keys_lifetime(AwsSource source, Nanoseconds remaining) {
  // While AWS cannot issue new credentials, the instance metadata service returns the expired ones, and AWS
  // still accepts them ("static stability").
  constexpr Nanoseconds kExtension = std::chrono::minutes(2);
  return source == AwsSource::instance_profile ? std::max(remaining, kExtension) : remaining;
}

bool is_aws_region(std::string_view text) {
  constexpr std::size_t kLongest = 32;
  return text.size() <= kLongest && text.contains('-') && is_digit(text.back()) &&
         std::ranges::all_of(text, [](char c) { return (c >= 'a' && c <= 'z') || is_digit(c) || c == '-'; });
}

std::string aws_credentials_path(const AwsEnvironment& environment) {
  if (const auto path = environment["AWS_SHARED_CREDENTIALS_FILE"]; !path.empty()) return std::string(path);
  const auto home = environment["HOME"];
  return home.empty() ? "" : fmt::format("{}/.aws/credentials", home);
}

std::string aws_profile_name(const AwsIamOptions& options, const AwsEnvironment& environment) {
  if (!options.profile.empty()) return options.profile;
  const auto named = environment["AWS_PROFILE"];
  return std::string(named.empty() || !options.credentials_file.source.empty() ? "default" : named);
}

Result<wire::AwsKeys> read_aws_profile(std::string_view file, std::string_view profile) {
  auto keys = wire::parse_aws_profile(file, profile);
  const auto subject = fmt::format("profile '{}'", sanitize(profile));
  if (!keys) return std::unexpected(keys.error().within(subject));
  if (!*keys) return fail(ErrorKind::config, "the file has no " + subject);
  return std::move(**keys);
}

Result<EndpointUrl> sts_url(std::string_view target_region, const AwsEnvironment& environment) {
  for (const std::string_view variable : {"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"}) {
    if (environment[variable].empty()) continue;
    auto url = url_from(variable, environment[variable]);
    if (url && !url->tls && !url->is_loopback()) return needs_https(variable);
    return url;
  }
  // A private VPC reaches only the endpoint of its own Region.
  const auto region = is_aws_region(environment["AWS_REGION"]) ? environment["AWS_REGION"] : target_region;
  std::string_view domain = "amazonaws.com";
  if (region.starts_with("cn-")) domain = "amazonaws.com.cn";
  if (region.starts_with("eusc-")) domain = "amazonaws.eu";
  return EndpointUrl::parse(fmt::format("https://sts.{}.{}/", region, domain));
}

Result<EndpointUrl> container_url(const AwsEnvironment& environment) {
  if (const auto path = environment[kRelativeUri]; !path.empty()) {
    // Anything else would become part of the host name.
    if (!path.starts_with('/'))
      return fail(ErrorKind::config, fmt::format("{} must start with '/'", kRelativeUri));
    return url_from(kRelativeUri, fmt::format("http://{}{}", kContainerAgents.front(), path));
  }
  if (environment[kFullUri].empty())
    return fail(ErrorKind::config, fmt::format("neither {} nor {} is set", kRelativeUri, kFullUri));
  auto url = url_from(kFullUri, environment[kFullUri]);
  if (url && !url->tls && !url->is_loopback() && std::ranges::count(kContainerAgents, url->to.host) == 0)
    return needs_https(kFullUri);
  return url;
}

Result<EndpointUrl> instance_metadata_url(const AwsEnvironment& environment) {
  constexpr std::string_view kEndpoint = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
  if (lower_case(environment["AWS_EC2_METADATA_DISABLED"]) == "true")
    return fail(ErrorKind::config, "AWS_EC2_METADATA_DISABLED forbids the use of the instance profile");
  if (!environment[kEndpoint].empty()) return url_from(kEndpoint, environment[kEndpoint]);
  const bool ipv6 = lower_case(environment["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"]) == "ipv6";
  return EndpointUrl::parse(ipv6 ? "http://[fd00:ec2::254]/" : "http://169.254.169.254/");
}

}  // namespace qw::probes
