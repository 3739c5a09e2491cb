#pragma once
#include <optional>
#include <string>

#include "probes/systems/kafka/kafka_canary.hpp"
#include "probes/systems/kafka/kafka_cluster.hpp"

namespace qw::probes {

/// Turns the canary's state into the result of the write check. The canary is an ordinary client: it
/// reconnects and retries by itself, and the brokers fence a replaced leader.
class KafkaWriteCheck {
 public:
  void report(const KafkaCanarySaid& canary, const KafkaCluster& cluster, SteadyTime now, Facts& into);

 private:
  std::string explain_wait(SteadyTime now) const;

  std::optional<SteadyTime> stopped_since_;
  std::string lagging_;         ///< the brokers that were last out of sync
  SteadyTime lagging_at_;       ///< when they last were
  SteadyTime topic_failed_at_;  ///< when the topic's own settings last explained a failure
};

/// Adds a hint if one stopped broker of several would stop the canary.
void add_canary_topic_hint(const KafkaCluster& cluster, Facts& into);

}  // namespace qw::probes
