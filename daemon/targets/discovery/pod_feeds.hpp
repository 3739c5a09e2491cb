#pragma once
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "config/config.hpp"
#include "daemon/targets/discovery/pod_feed.hpp"
#include "daemon/targets/discovery/pod_state.hpp"

namespace qw::members {

/// The feeds of one configuration. Lists with the same query share one.
using Feeds = std::vector<std::shared_ptr<PodFeed>>;
/// Null if there is none for `source`.
std::shared_ptr<PodFeed> find_feed(const Feeds& feeds, const config::PodSource& source);

/// Starts and stops the feeds from one configuration to the next, and saves their Pods.
class PodFeeds {
 public:
  explicit PodFeeds(Tools tools) : tools_(std::move(tools)) {}

  /// The feeds that `config` needs: those of `before`, and new ones after their first list.
  Task<Feeds> prepare(const config::Config& config, Feeds before);
  /// Runs these feeds and no others.
  void run_only(const Feeds& feeds, const asio::any_io_executor& executor,
                const async::TaskGroup::OnBug& on_bug, const std::function<void()>& changed);
  /// Starts to write the state file if any Pod has changed. Discovery does not wait for the disk.
  void save(const Feeds& feeds);
  Task<void> stop();

 private:
  /// Shared with the job that writes the state file.
  struct Writer {
    explicit Writer(const std::string& directory) : file(directory + "/pods.state", kPodFormat) {}
    storage::StoredFile file;
    std::atomic<bool> busy = false, failed = false;
  };
  Task<SavedPods> load();

  Tools tools_;
  std::map<std::shared_ptr<PodFeed>, std::unique_ptr<async::TaskGroup>> running_;
  std::vector<std::unique_ptr<async::TaskGroup>> ending_;
  std::map<std::shared_ptr<PodFeed>, std::uint64_t> saved_;  ///< the revisions of the last write
  std::shared_ptr<Writer> writer_ = std::make_shared<Writer>(tools_.storage);
  SteadyTime write_started_;
  bool stopped_ = false, read_failed_ = false;
};

}  // namespace qw::members
