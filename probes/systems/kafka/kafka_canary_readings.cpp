// What the canary found out, as metric families; what keeps it from that, in words.
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "probes/systems/kafka/kafka_canary.hpp"

namespace qw::probes {
namespace {

const MetricFamily kUp{"quorumwatch_kafka_canary_up", MetricType::gauge,
                       "Whether the canary is producing and consuming, with no error since its last message.",
                       ""};
const MetricFamily kSent{"quorumwatch_kafka_canary_sent_total", MetricType::counter,
                         "Canary messages passed to the client library.", ""};
const MetricFamily kAcknowledged{"quorumwatch_kafka_canary_acknowledged_total", MetricType::counter,
                                 "Canary messages acknowledged by all in-sync replicas.", ""};
const MetricFamily kFailed{"quorumwatch_kafka_canary_failed_total", MetricType::counter,
                           "Canary messages that were rejected or not acknowledged in time.", ""};
const MetricFamily kReceived{"quorumwatch_kafka_canary_received_total", MetricType::counter,
                             "Canary messages consumed, excluding duplicates.", ""};
const MetricFamily kLost{metric::kKafkaCanaryLostTotal,
                         MetricType::counter,
                         "Canary messages that were acknowledged but not consumed in time.",
                         "",
                         {.when = journal::FaultWhen::rises,
                          .kind = journal::Kind::consumer,
                          .severity = journal::Severity::critical,
                          .alert = "QuorumwatchCanaryLost",
                          .what = "canary_lost",
                          .text = "canary messages were acknowledged but never consumed"}};
const MetricFamily kLate{"quorumwatch_kafka_canary_late_total", MetricType::counter,
                         "Canary messages that were counted as lost but consumed later.", ""};
const MetricFamily kDuplicated{"quorumwatch_kafka_canary_duplicated_total", MetricType::counter,
                               "Duplicate deliveries of canary messages.", ""};
const MetricFamily kReordered{"quorumwatch_kafka_canary_reordered_total", MetricType::counter,
                              "Canary messages that arrived after a newer message in the same partition.",
                              ""};
const MetricFamily kErrors{"quorumwatch_kafka_canary_errors_total", MetricType::counter,
                           "Errors that the client library reported to the canary.", ""};
const MetricFamily kWaiting{"quorumwatch_kafka_canary_waiting_messages", MetricType::gauge,
                            "Canary messages in flight.", ""};
const MetricFamily kLatency{"quorumwatch_kafka_canary_latency_seconds", MetricType::gauge,
                            "End-to-end latency of the last canary message, from producing to consuming. "
                            "Absent if no message arrived.",
                            ""};
const MetricFamily kLatencyMax{"quorumwatch_kafka_canary_latency_max_seconds", MetricType::gauge,
                               "Highest end-to-end latency of a canary message in the last minute.", ""};

constexpr const MetricFamily* kFamilies[] = {&kUp,      &kSent,    &kAcknowledged, &kFailed,    &kReceived,
                                             &kLost,    &kLate,    &kDuplicated,   &kReordered, &kErrors,
                                             &kWaiting, &kLatency, &kLatencyMax};

// The first connections and the death of a broker take less.
constexpr Nanoseconds kLasting = std::chrono::seconds(10);

}  // namespace

std::optional<std::string> KafkaCanaryNews::take(const KafkaCanarySaid& said, SteadyTime now) {
  if (said.problem.empty()) {
    since_.reset();
    return std::exchange(told_, false) ? std::optional(std::string()) : std::nullopt;
  }
  if (!since_) since_ = now;
  if (told_ || now - *since_ < kLasting) return std::nullopt;
  told_ = true;
  return said.problem;
}

std::vector<Reading> KafkaCanary::readings() const {
  const KafkaCanarySaid said = this->said();
  std::vector<Reading> readings;
  const auto add = [&readings](const MetricFamily& family, auto value) {
    readings.push_back({.family = &family, .labels = {}, .value = static_cast<double>(value)});
  };
  add(kUp, said.partitions > 0 && said.problem.empty() ? 1 : 0);
  add(kSent, said.counts.sent);
  add(kAcknowledged, said.counts.acknowledged);
  add(kFailed, said.counts.failed);
  add(kReceived, said.counts.received);
  add(kLost, said.counts.lost);
  add(kLate, said.counts.late);
  add(kDuplicated, said.counts.duplicated);
  add(kReordered, said.counts.reordered);
  add(kErrors, said.errors);
  add(kWaiting, said.waiting);
  if (said.latency) add(kLatency, seconds(*said.latency));
  if (said.latency_max) add(kLatencyMax, seconds(*said.latency_max));
  return readings;
}

std::span<const MetricFamily* const> kafka_canary_families() {
  return kFamilies;
}

}  // namespace qw::probes
