#pragma once
#include <memory>
#include "probes/common/events/event_check.hpp"
#include "probes/systems/kafka/kafka_brokers.hpp"

namespace qw::probes {

/// Reads one topic of `events` from its partition leaders, with read_committed and without a consumer group.
class KafkaEvents {
 public:
  KafkaEvents(const ProbeContext& context, const EventOptions& options);

  /// Call it before the log end offsets are fetched.
  void request_ends(KafkaCluster& cluster) const;
  /// Call it after they have been fetched.
  Task<void> read(KafkaCluster& cluster, KafkaBrokers& brokers, Facts& into, SteadyTime deadline);

 private:
  struct Unread {
    std::int32_t partition;
    KafkaBroker* leader;  ///< null if unknown
    std::int64_t from, end;
  };
  std::vector<Unread> find_unread(const KafkaTopic& topic, KafkaBrokers& brokers);
  Task<Result<bool>> read_all(std::vector<Unread> all, KafkaBrokers& brokers, SteadyTime deadline);
  Task<Result<void>> fetch(Unread& unread, KafkaConnection& connection, SteadyTime deadline);

  const Clock& clock_;
  EventCheck check_;
  /// The next offset for the ledger, by partition; used only within EventCheck::enter(). The job of an
  /// abandoned round still counts its events, and the next round fetches them again.
  using Entered = std::map<std::int32_t, std::int64_t>;
  std::shared_ptr<Entered> entered_ = std::make_shared<Entered>();
  std::size_t turn_ = 0;  ///< so that a limit does not always leave out the same partitions
};

}  // namespace qw::probes
