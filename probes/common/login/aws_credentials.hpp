#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "probes/common/login/aws_sources.hpp"
#include "probes/common/login/credential_cache.hpp"

namespace qw::probes {

/// Reads or requests AWS credentials from the source that the options and the environment select.
class AwsCredentials {
 public:
  AwsCredentials(ProbeContext context, AwsIamOptions options, AwsEnvironment environment);

  Task<Result<Credentials>> fetch(SteadyTime deadline);

 private:
  Task<Result<AwsSource>> choose_source(SteadyTime deadline);
  Task<Result<wire::AwsKeys>> from(AwsSource source, SteadyTime deadline);
  Result<wire::AwsKeys> from_environment() const;
  Task<Result<wire::AwsKeys>> from_file(SteadyTime deadline);
  Task<Result<wire::AwsKeys>> from_web_identity(SteadyTime deadline);
  Task<Result<wire::AwsKeys>> from_container(SteadyTime deadline);
  Task<Result<wire::AwsKeys>> from_instance_profile(SteadyTime deadline);
  Task<Result<Secret>> read_file(std::string path, SteadyTime deadline);
  Task<Result<void>> use_endpoint(std::string_view name, Result<EndpointUrl> url, SteadyTime deadline);
  Result<wire::AwsKeys> from_endpoint(Result<wire::AwsKeys> keys) const;

  ProbeContext context_;
  AwsIamOptions options_;
  AwsEnvironment environment_;
  std::optional<AwsSource> source_;  ///< chosen once, so that the identity never changes
  std::optional<CredentialEndpoint> endpoint_;
};

}  // namespace qw::probes
