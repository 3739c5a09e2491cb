#pragma once
#include <optional>
#include <vector>

#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/wire/kafka_metadata.hpp"

namespace qw::probes {

/// The controller of a cluster in ZooKeeper mode, as each broker names it. On KRaft brokers name anybody:
/// those that came with it know DescribeQuorum and are not asked; those that are on their way from ZooKeeper
/// are found out by asking them several times at once.
class KafkaNamedController {
 public:
  /// How often each broker is asked in a round.
  static constexpr int kTimes = 3;

  void begin_round() { ++round_; }
  static bool is_named_by(const KafkaConnection& connection) {
    return !connection.version(wire::kafka::Api::describe_quorum);
  }
  static wire::kafka::MetadataRequest request();
  /// One answer of those that a broker gives; the last of them makes a claim of what all said.
  Result<void> take(KafkaBroker& broker, const KafkaReply& reply, bool last, Facts& into);
  void add_warnings(Facts& into) const;

 private:
  bool is_random() const { return random_ && round_ - *random_ < kRandomRounds; }

  /// For so long nobody is believed after one has named two at once.
  static constexpr std::uint64_t kRandomRounds = 60;
  std::uint64_t round_ = 0;
  std::optional<std::uint64_t> random_;  ///< the last round in which somebody named two at once
};

}  // namespace qw::probes
