#pragma once
#include <optional>
#include <vector>

#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/wire/kafka_metadata.hpp"

namespace qw::probes {

/// The controller of a cluster in ZooKeeper mode, as each broker reports it. KRaft brokers report a random
/// broker instead. Those that support DescribeQuorum are not queried, and those that are migrating from
/// ZooKeeper are detected by repeating the request.
class KafkaNamedController {
 public:
  /// Requests to each broker in a round.
  static constexpr int kTimes = 3;

  void begin_round() { ++round_; }
  static bool is_named_by(const KafkaConnection& connection) {
    return !connection.version(wire::kafka::Api::describe_quorum);
  }
  static wire::kafka::MetadataRequest request();
  /// Takes one of a broker's responses. The last one adds a claim, unless the responses differed.
  Result<void> take(KafkaBroker& broker, const KafkaReply& reply, bool last, Facts& into);
  void add_warnings(Facts& into) const;

 private:
  bool is_random() const { return random_ && round_ - *random_ < kRandomRounds; }

  /// How long all brokers are ignored after inconsistent responses.
  static constexpr std::uint64_t kRandomRounds = 60;
  std::uint64_t round_ = 0;
  std::optional<std::uint64_t> random_;  ///< the last round with inconsistent responses
};

}  // namespace qw::probes
