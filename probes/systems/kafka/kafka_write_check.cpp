#include "probes/systems/kafka/kafka_write_check.hpp"

#include <algorithm>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kSlowAcknowledgement = std::chrono::seconds(1);
/// The canary needs less time to start or to reconnect.
constexpr Nanoseconds kMaxCanaryPause = std::chrono::seconds(30);
constexpr Nanoseconds kLaggingKept = std::chrono::minutes(5);
constexpr const char* kMissingCanary =
    "the canary topic does not exist, or the user lacks Describe on it: run the write check's setup";
constexpr const char* kFragileCanary =
    "the canary topic has too few replicas to tolerate a stopped broker: delete the topic, and create it "
    "again with more replicas than min.insync.replicas";

}  // namespace

/// A follower holds up the writes only while it is in the ISR, so the metadata names it only afterwards.
std::string KafkaWriteCheck::explain_wait(SteadyTime now) const {
  std::string out = "a partition of the canary topic acknowledges no messages";
  if (!lagging_.empty() && now - lagging_at_ <= kLaggingKept)
    out += ", and " + lagging_ + " recently fell out of sync";
  return out;
}

void KafkaWriteCheck::report(const KafkaCanarySaid& canary, const KafkaCluster& cluster, SteadyTime now,
                             Facts& into) {
  if (auto lagging = cluster.name_lagging_brokers(); !lagging.empty()) {
    lagging_ = std::move(lagging);
    lagging_at_ = now;
  }
  const bool is_waiting = canary.partitions > 0 && canary.unacknowledged_since &&
                          now - *canary.unacknowledged_since >= kSlowAcknowledgement;
  if (!is_waiting && canary.partitions > 0 && canary.last_acknowledged) {
    stopped_since_.reset();
    into.service.push_back({.member = {},
                            .asked = *canary.last_acknowledged,
                            .operation = Operation::write,
                            .outcome = ServiceOutcome::succeeded});
    return;
  }

  const auto blame_topic = [&](GapReason gap_reason, const std::string& text) {
    topic_failed_at_ = now;
    into.service.push_back(not_verified(Operation::write, text));
    into.warnings.push_back(gap(GapPart::write_check, gap_reason, "write_check: " + text));
  };
  // librdkafka does not reliably report that a topic has been deleted.
  if (cluster.lacks_canary()) return blame_topic(GapReason::missing, kMissingCanary);
  if (const auto* const topic = cluster.fragile_canary();
      topic != nullptr && topic->has_unwritable_partition())
    return blame_topic(GapReason::unsupported, kFragileCanary);

  if (is_waiting) {
    into.service.push_back(
        {.member = {},
         .asked = {.sent = std::max(*canary.unacknowledged_since, topic_failed_at_), .received = now},
         .operation = Operation::write,
         .outcome = ServiceOutcome::unavailable,
         .essential = true,
         .reason = explain_wait(now)});
    return;
  }

  const auto reason = "the canary is not running" + (canary.problem.empty() ? "" : ": " + canary.problem);
  into.service.push_back(not_verified(Operation::write, reason));
  if (!stopped_since_) stopped_since_ = now;
  if (now - *stopped_since_ >= kMaxCanaryPause)
    into.warnings.push_back(gap(GapPart::write_check, GapReason::unavailable, "write_check: " + reason));
}

void add_canary_topic_hint(const KafkaCluster& cluster, Facts& into) {
  if (cluster.brokers().size() > 1 && cluster.fragile_canary() != nullptr)
    into.warnings.push_back(hint(kFragileCanary));
}

}  // namespace qw::probes
