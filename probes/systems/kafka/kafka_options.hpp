#pragma once
#include <string>
#include <vector>

#include "config/fields.hpp"
#include "config/tls.hpp"
#include "daemon/core/base/name_filter.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/net/address.hpp"
#include "probes/common/events/event_options.hpp"
#include "probes/systems/kafka/kafka_canary.hpp"
#include "probes/systems/kafka/kafka_login.hpp"

namespace qw::probes {

/// The keys of a Kafka target.
struct KafkaOptions {
  struct Canary {
    bool enabled = false;
    std::string topic = KafkaCanaryOptions().topic;
    Nanoseconds interval = KafkaCanaryOptions().interval;
    Nanoseconds lost_after = KafkaCanaryOptions().lost_after;
  };
  std::vector<std::string> bootstrap;
  std::vector<std::string> controllers;
  std::vector<std::string> controller_pods;
  std::string zookeeper;  ///< the name of a target
  NameFilter groups;
  NameFilter topics;
  std::vector<EventOptions> events;
  config::TlsOptions tls;
  KafkaSaslOptions sasl;
  Canary canary;
  bool write_check = false;
  Nanoseconds quorum_fetch_timeout = std::chrono::seconds(2);
  Nanoseconds consumer_window = ConsumerDetail().window;
  std::uint64_t worst_partitions = ConsumerDetail().worst_partitions;
  std::uint64_t series_limit = ConsumerDetail().series_limit;
  std::string compatibility = "none";
  bool finds_bootstrap = false;                             ///< there may be none yet
  std::vector<net::HostPort> bootstrap_at, controllers_at;  ///< `bootstrap` and `controllers`, read
};

/// Declares the keys and checks what was read.
void kafka_fields(config::Fields& fields, KafkaOptions& options);

/// Of options that were checked.
Traits kafka_traits(const KafkaOptions& options);
KafkaCanaryOptions kafka_canary(const KafkaOptions& options);

}  // namespace qw::probes
