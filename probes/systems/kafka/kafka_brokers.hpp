#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "probes/systems/kafka/kafka_cluster.hpp"
#include "probes/systems/kafka/kafka_connection.hpp"
#include "probes/systems/kafka/kafka_lanes.hpp"

namespace qw::probes {

/// What every connection of a target is made from.
struct KafkaAccess {
  net::Net& net;
  const Clock& clock;
  std::shared_ptr<net::TlsContext> tls;
  std::shared_ptr<const KafkaLogin> login;
  /// By address, shared by all copies: a broker's connections have one limit and one backoff.
  std::shared_ptr<std::map<net::HostPort, Connector>> connectors =
      std::make_shared<std::map<net::HostPort, Connector>>();

  /// A connection that hangs does not block one with another `purpose`.
  KafkaConnection connect(const net::HostPort& to, std::string purpose = {}) const;
};

/// One broker and its connection.
struct KafkaBroker {
  KafkaBroker(KafkaAddress its_address, KafkaConnection its_connection)
      : address(std::move(its_address)), connection(std::move(its_connection)) {}
  const std::string& name() const { return address.name; }
  /// Whether to send it further requests in this round. A connection that an optional request lost is opened
  /// again.
  bool is_usable() const { return well && (connection.is_open() || (reached && !throttled)); }

  KafkaAddress address;
  KafkaConnection connection;
  std::unique_ptr<KafkaConnection> aside;  ///< for answers that may be long in coming; null: not used yet
  bool announced = true;                   ///< the cluster counts it among the living
  bool gone = false;                       ///< nobody misses it: it goes with the round
  bool well = true;                        ///< it answered when it was last asked
  bool throttled = false;                  ///< it lets us wait, since we are beyond a quota
  bool reached = false;                    ///< it has answered at this address before
  std::optional<std::int32_t> named_controller;  ///< in the conversation that is going on
  std::uint64_t greeted = 0;                     ///< the round in which it last told its groups
  std::optional<Unanswered> trouble;             ///< of this round
  std::map<KafkaLane, Unanswered> failures;      ///< of optional requests in this round
  std::map<KafkaLane, KafkaConnection> lanes;    ///< those with a connection of their own
  SteadyTime next_disks;                         ///< when to request its disk space again
};

/// The brokers of a cluster. A broker that does not answer costs the time of one question, and only its own
/// share of the answers.
class KafkaBrokers {
 public:
  /// `configured` are the addresses that somebody wrote down.
  KafkaBrokers(KafkaAccess access, std::vector<net::HostPort> configured)
      : access_(std::move(access)), configured_(std::move(configured)) {}

  /// Takes over who there is. A broker that is not announced any more is kept while the cluster misses it,
  /// and those that go, go when the next round begins.
  void update(const KafkaCluster& cluster);
  void begin_round();
  KafkaBroker* find(std::int32_t id);
  /// "host:port", or "broker 7" where nobody has told its address.
  std::string name_of(std::int32_t id) const;
  std::vector<KafkaBroker*> all();
  /// Those that may be asked now, beginning with another one each round.
  std::vector<KafkaBroker*> well(std::uint64_t round);

  /// A second connection, so that a question that takes its time neither holds up the others nor makes its
  /// broker a silent one.
  KafkaConnection& aside(KafkaBroker& broker) const;

  /// Makes sure of the connection; a trouble of the broker where that fails.
  Task<bool> open(KafkaBroker& broker, std::string_view what, SteadyTime deadline);
  /// Sends the requests, and returns whether all were answered. If an essential one fails, the broker is
  /// unreachable, and `what` names the step. Any other failure is a gap. Essential requests must come first.
  Task<bool> converse(KafkaBroker& broker, std::string_view what, std::vector<KafkaRequest> requests,
                      KafkaTake take, SteadyTime deadline);
  /// The broker replied to an optional request with an error code.
  static void refused(KafkaBroker& broker, KafkaLane lane, RequestTimes asked, const Error& error);

  /// Kafka omits a dead broker from its metadata. Names such a broker from `stored`, which maps IDs to the
  /// last known names, and updates `stored`. Its alerts then keep their labels when the daemon restarts.
  void recall_names(std::map<std::string, std::string>& stored);

  /// Who did not answer in this round.
  void add_unanswered(Facts& into) const;
  void add_warnings(Facts& into) const;
  /// Reports a gap while some consumer groups have no coordinator that could list them.
  void add_missing_coordinators(const KafkaCluster& cluster, Facts& into);
  /// Which brokers answer, and whom the cluster misses.
  void add_readings(const KafkaCluster& cluster, Facts& into) const;
  /// Reports failing writes for each broker that hangs but remains a partition leader.
  void add_hung_leaders(const KafkaCluster& cluster, Facts& into) const;

 private:
  /// The requests of one connection, and their indexes in the conversation.
  struct Batch {
    std::vector<KafkaRequest> requests;
    std::vector<std::size_t> indexes;
  };

  KafkaConnection& own_connection(KafkaBroker& broker, KafkaLane lane) const;
  Task<bool> send(KafkaBroker& broker, KafkaConnection& connection, std::string_view what, Batch batch,
                  const KafkaTake& take, SteadyTime deadline);
  std::string describe_missing(std::int32_t id) const;
  void name_by_elimination(const std::set<std::string>& taken);
  void fail_broker(KafkaBroker& broker, std::string_view what, SteadyTime sent, const Error& error);

  KafkaAccess access_;
  std::vector<net::HostPort> configured_;
  std::vector<std::unique_ptr<KafkaBroker>> brokers_;
  std::vector<std::int32_t> missed_;
  std::map<std::int32_t, std::string> recalled_;   ///< the last known names of those in `missed_`
  std::map<std::int32_t, std::string> displaced_;  ///< the same, if another broker has that address now
};

}  // namespace qw::probes
