#pragma once
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/listings/consumer_options.hpp"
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
    // From here on, a selector that fails leaves a gap, and the instance still counts as reachable.
    position,
    leader_position,
    lag,
    pending,  // the key `count`
    age,
    consumed,
    produced,  // after the three that list the queues, because it may have fewer wildcards
    consumers,
    queue,
    group,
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

  bool reads_patroni_status = false;
  bool follower_streams_wal = false;  ///< `follower` selects Patroni's `replication_state`

  PositionUnit position_unit = PositionUnit::entries;
  Nanoseconds lag_unit = std::chrono::seconds(1);
  std::vector<std::string> idle_lag_values;
  Nanoseconds age_unit = std::chrono::seconds(1);
  bool shares_queues = false;
  NameFilter monitored_queues;
  QueueOptions queues;

  bool elects_leader() const { return !all_active && !selectors[leader].empty(); }
  bool has_replication() const { return !selectors[position].empty() || !selectors[lag].empty(); }
  bool has_backlog() const { return !queue_selector().empty(); }
  bool has_measurements() const { return has_replication() || has_backlog(); }
  /// Whether `only_if` is about each queue or replication scope, instead of the instance or its role.
  bool tests_jobs() const { return selectors[only_if].stars() > selectors[leader].stars(); }
  /// Whether `only_if` tests the jobs that this selector lists.
  bool tests_jobs_of(const wire::Selector& listing) const {
    return tests_jobs() && selectors[only_if].stars() <= listing.stars();
  }
  /// Whether an instance that meets `only_if` thereby confirms that `listing` is complete, even if it is
  /// empty.
  bool vouches_for_listing(const wire::Selector& listing) const {
    return listing.stars() > 0 && !selectors[only_if].empty() && selectors[only_if].stars() == 0;
  }
  /// The first selector that is set among `from` and the later ones. It is empty if there is none.
  const wire::Selector& first_selector(Part from = leader) const;
  /// The selector whose wildcards list the queues.
  const wire::Selector& queue_selector() const { return first_selector(pending); }
};

/// The key that configures a selector, such as "backlog.count".
std::string_view key_of(ApplicationOptions::Part part);

/// Declares `pointer`, `metric` and `labels`, and reads them. `wildcard` is what a "*" creates: "scope".
void read_selector(config::Fields& fields, wire::Selector& selector, std::string_view wildcard,
                   std::size_t most_stars);

ApplicationOptions read_application_options(config::Fields& fields);

}  // namespace qw::probes
