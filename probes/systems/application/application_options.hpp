#pragma once
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/wire/selection.hpp"

namespace qw::probes {

/// The lock that an application uses for leader election, which another target reads.
struct LockReference {
  TargetId target;
  std::string scope;
};

/// The keys of a target of the system `application`.
struct ApplicationOptions {
  /// Indexes into `selectors` and into their results.
  enum Part : std::size_t {
    leader,
    only_if,
    not_leader,
    follower,
    old_version,
    epoch,
    progress,
    instance,
    scope,
    parts
  };

  Access access;
  HttpMember::Token token;
  std::string path = "/";
  std::array<wire::Selector, parts> selectors;
  std::vector<std::string> leader_values = {"true", "1"};
  std::vector<std::string> only_if_values = {"true", "1"};
  std::vector<std::string> not_leader_values = {"true", "1"};
  std::vector<std::string> follower_values = {"true", "1"};
  std::vector<std::string> old_version_values = {"true", "1"};
  bool all_active = false;
  bool fenced = false;
  bool standbys_refuse = false;
  Nanoseconds failover_time = std::chrono::seconds(45);
  Nanoseconds settling = std::chrono::milliseconds(500);
  std::optional<LockReference> lock;
};

ApplicationOptions read_application_options(config::Fields& fields);

}  // namespace qw::probes
