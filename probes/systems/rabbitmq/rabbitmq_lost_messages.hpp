#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "daemon/core/base/name_filter.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/systems/rabbitmq/rabbitmq_queue_list.hpp"

namespace qw::probes {

/// When the running nodes started.
struct RabbitmqStart {
  std::optional<WallTime> earliest = std::nullopt;
  bool is_complete = false;  ///< every member has responded, and every running node has reported its uptime
};

/// Finds a cluster that has restarted without its data. The monitoring user cannot read the cluster's ID, and
/// clients declare their queues again. The evidence is therefore a standing backlog: persistent messages in
/// durable queues that nothing was removing before the restart.
class RabbitmqLostMessages {
 public:
  explicit RabbitmqLostMessages(const ProbeContext& context);

  /// Call it at the start of every round.
  Task<void> load();
  /// Call it with each complete listing. It may run on a worker.
  void observe(const RabbitmqQueueList& queues, const NameFilter& filter, const RabbitmqStart& start);
  /// Adds a ReplacedHistory if the messages were lost recently.
  void report(Facts& into);

 private:
  struct Backlog {
    std::uint64_t messages = 0;
    WallTime since;  ///< it has not fallen since then
    std::uint64_t first_messages = 0;
    std::optional<std::uint64_t> first_published = std::nullopt;
    bool is_stored = false;
  };

  /// Returns whether the fate of the stored backlogs is known.
  bool compare(const RabbitmqQueueList& queues, const NameFilter& filter);
  void follow(const RabbitmqQueueList& queues, const NameFilter& filter);
  void store();

  const Clock* clock_;
  Bookmarks bookmarks_;
  std::map<std::string, Backlog> backlogs_;  ///< by topic
  std::optional<WallTime> stored_at_;        ///< unset if no backlog is stored
  std::optional<SteadyTime> missing_since_;
};

}  // namespace qw::probes
