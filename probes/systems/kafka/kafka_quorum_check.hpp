#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "probes/common/background_job.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/systems/kafka/kafka_brokers.hpp"

namespace qw::probes {

/// Checks the KRaft quorum of a target without `controllers`. A broker forwards DescribeQuorum to the active
/// controller, and keeps it waiting while there is none, so the requests run beside the probe rounds.
class KafkaQuorumCheck {
 public:
  KafkaQuorumCheck(const ProbeContext& context, KafkaAccess access);

  /// Call it in each round, after the brokers were probed.
  Task<void> run(KafkaBrokers& brokers, Facts& into);

 private:
  enum class Outcome : std::uint8_t {
    unknown,        ///< a lost connection, or a reply that says nothing about the quorum
    led,            ///< the active controller has responded
    denied,         ///< the account lacks a permission
    not_led,        ///< no response in time, or one from a controller that is not active
    not_forwarded,  ///< the broker itself has given up waiting for a controller
  };
  /// Shared with the job.
  struct Exchange {
    KafkaConnection connection;
    std::optional<SteadyTime> waiting_since =
        {};  ///< of the first request that no active controller answered
    Outcome outcome = Outcome::unknown;
  };
  struct Request {
    std::shared_ptr<Exchange> exchange;
    std::unique_ptr<BackgroundJob> job = nullptr;
  };

  static Task<void> send(std::shared_ptr<Exchange> exchange, const Clock* clock);
  void collect();
  void start(const KafkaBroker& broker);
  bool is_overdue(const Request& request) const;

  KafkaAccess access_;
  Bookmarks bookmarks_;
  std::map<std::string, Request> requests_;  ///< by broker
  std::optional<SteadyTime> next_;
  std::uint64_t turn_ = 0;
  bool is_denied_ = false;
  /// A managed service or a proxy may leave the request unanswered. So silence counts only after a response,
  /// or after a broker has reported that it could not forward the request.
  bool is_forwarded_ = false;
};

}  // namespace qw::probes
