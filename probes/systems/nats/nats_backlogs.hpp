#pragma once
#include "probes/common/listings/queue_memory.hpp"
#include "probes/systems/nats/nats_consumers.hpp"

namespace qw::probes {

/// The backlogs of consumers, of mirrors and sources, and of work-queue streams without a consumer.
class NatsBacklogs {
 public:
  NatsBacklogs(const ProbeContext& context, const QueueOptions& options)
      : worked_(options.worked), consumers_(context, options), memory_(context) {}

  /// A probe round calls these three in order. add() does no I/O.
  Task<void> load(WallTime now);
  void add(std::span<const Answer<NatsState>> answers, const NatsMembers& members, WallTime now, Facts& into);
  void save(Facts& facts);

 private:
  Backlog describe_unread(const std::string& topic, const Answer<NatsState>& leader,
                          const wire::NatsStream& stream) const;

  NameFilter worked_;
  NatsConsumers consumers_;
  QueueMemory memory_;
};

}  // namespace qw::probes
