#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "daemon/core/model/pod.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/targets/discovery/failure.hpp"
#include "daemon/targets/discovery/file_list.hpp"
#include "daemon/targets/discovery/name_list.hpp"
#include "daemon/targets/discovery/pod_feeds.hpp"
#include "daemon/targets/discovery/templates.hpp"
#include "daemon/targets/discovery/tools.hpp"

namespace qw::members {

/// One list of addresses of a target.
struct Key {
  explicit Key(const config::AddressSources& sources_)
      : sources(sources_), files(sources_), names(sources_) {}

  config::AddressSources sources;
  FileList files;
  NameList names;
  Look in_files;                  ///< of the last look
  std::shared_ptr<PodFeed> feed;  ///< null without `kubernetes`
};

/// The members of a target.
struct Discovered {
  config::Found addresses;  ///< by key: in order, each address once, fixed ones among them
  std::vector<Pod> pods;    ///< of all keys, in order of name
  bool operator==(const Discovered&) const = default;
};

/// A target whose members are found, and what is known of them.
struct Target {
  TargetId id;
  std::function<config::FoundPlan(const config::Found&)> read_with;
  std::string group = {};  ///< as in TargetConfig
  std::uint64_t config_fingerprint = 0;
  std::vector<Key> keys = {};
  std::optional<Discovered> found = std::nullopt;  ///< what it has now; nothing: nobody has looked yet
  /// The plan for `found`, kept for a group whose secrets become unreadable.
  std::shared_ptr<const config::FoundPlan> plan = nullptr;
  std::size_t cluster_size = 0;            ///< as the members last reported it; 0 if they do not
  std::vector<Failure> failures = {};      ///< of the last look: why that may not be all
  std::vector<std::string> warnings = {};  ///< those of warnings_of() that were reported last
};

/// Everything that one configuration discovers.
struct Targets {
  std::vector<Target> targets;
  std::vector<Template> templates;
  Feeds feeds;
};

/// The targets of a configuration whose members are found. What `before` knows of the same lists goes over.
std::vector<Target> targets_of(const config::Config& config, const Feeds& feeds,
                               const std::vector<Target>& before);

/// Looks at all files on a worker, and asks DNS for the names that are due, by `deadline`.
Task<void> look(Tools tools, std::shared_ptr<Targets> all, SteadyTime deadline);

/// What the last look found, and the Pods as they are now.
Discovered sum_up(const Target& target, WallTime now);
/// Why that may not be all, in order, each once.
std::vector<Failure> failures_of(const Target& target, const Clock& clock);
/// What is valid in the files of the last look, but probably not intended.
std::vector<config::Problem> warnings_of(const Target& target);
/// Of all keys.
std::size_t count(const config::Found& found);
std::uint64_t fingerprint(const Discovered& found);

/// The target with these members, read again on a worker. A timeout is one of the plan's problems.
Task<config::FoundPlan> plan_with(async::WorkerPool& disk, const Target& target, const Discovered& found);

/// What `quorumwatch check` says of the files, without a network. `notes`: files that are not there yet.
struct Checked {
  std::vector<std::string> problems;
  std::vector<std::string> notes;
  std::vector<config::Problem> warnings = {};
};
Checked check_files(const config::Config& config, config::Secrets secrets = config::Secrets::read);

}  // namespace qw::members
