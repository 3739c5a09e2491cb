#pragma once
#include <cstdint>
#include <optional>

#include "probes/common/connections/http_member.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

/// Finds publishers that wait for a confirmation, as they do while the disks are stalled.
class RabbitmqPublishers {
 public:
  explicit RabbitmqPublishers(const Clock& clock) : clock_(clock) {}

  /// Reads the statistics occasionally, and in every round while messages wait. `routed` is a running total
  /// of the messages that were sent to queues that keep them.
  Task<void> poll(HttpMember& node, std::uint64_t routed, Facts& into, SteadyTime deadline);

 private:
  Task<void> count_channels(HttpMember& node, SteadyTime deadline);
  void report(const RequestTimes& times, Facts& into) const;

  const Clock& clock_;
  std::optional<wire::RabbitmqTotals> totals_;
  SteadyTime next_totals_;

  std::uint64_t waiting_channels_ = 0;
  std::optional<wire::RabbitmqTotals> counted_at_;  ///< the totals when the channels were last listed
  SteadyTime next_channels_;

  /// When a message was last stored, confirmed or delivered.
  std::uint64_t published_ = 0, routed_ = 0;
  std::uint64_t unstored_ = 0;  ///< messages that were published since then
  SteadyTime last_published_;
};

}  // namespace qw::probes
