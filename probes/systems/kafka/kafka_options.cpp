#include "probes/systems/kafka/kafka_options.hpp"

#include <fmt/format.h>

#include <set>

#include "probes/common/connections/members.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/common/service/write_check.hpp"

namespace qw::probes {
namespace {

using config::Fields;

constexpr std::uint16_t kBrokerPort = 9092;
constexpr std::uint16_t kControllerPort = 9093;
constexpr std::uint64_t kMostSeries = 10'000'000;
constexpr std::uint64_t kMostWorst = 10'000;

void canary_fields(Fields& fields, KafkaOptions& options) {
  auto& canary = options.canary;
  canary.enabled = fields.object(
      "canary",
      "Produce numbered messages to a dedicated topic and consume them, to measure end-to-end latency and "
      "detect lost, duplicated and reordered messages. The topic must exist, and the user needs Write and "
      "Read on it.",
      [&canary](Fields& inner) {
        inner.optional("topic", &canary.topic, "Canary topic. No other producer may write to it.");
        inner.optional("interval", &canary.interval, "Time between messages, at least 10ms.");
        inner.optional("lost_after", &canary.lost_after,
                       "Time after which an acknowledged message that has not been consumed counts as lost.");
        inner.check("topic", !canary.topic.empty(), "must not be empty");
        inner.check("interval", canary.interval >= std::chrono::milliseconds(10), "must be at least 10ms");
        inner.check("lost_after", canary.lost_after >= canary.interval,
                    "must not be shorter than 'interval'");
      });
  options.write_check = write_check_field(fields, "reading the results of the `canary`, which it enables,");
  canary.enabled = canary.enabled || options.write_check;
  fields.check(options.write_check ? "write_check" : "canary",
               !canary.enabled || options.tls.server_name.empty(),
               "does not support tls.server_name: each broker's certificate must match its host name");
}

void declare(Fields& fields, KafkaOptions& options) {
  options.finds_bootstrap = fields.addresses(
      "bootstrap", &options.bootstrap, address_rule(kBrokerPort),
      "Bootstrap brokers, as host[:port]. The default port is 9092. At least one must be up at startup. The "
      "other brokers are discovered, and each is probed at its advertised address.");
  fields.addresses("controllers", &options.controllers, address_rule(kControllerPort, false),
                   "Controller listener of each KRaft controller, as host[:port]. The default port is 9093. "
                   "If empty, the quorum is not monitored.");
  fields.addresses("controller_pods", &options.controller_pods, address_rule(kControllerPort, false),
                   "Discovery of the KRaft controllers' Pods, if the daemon cannot connect to them. They are "
                   "not probed: `ok-to-stop` only needs their nodes.");
  fields.optional("zookeeper", &options.zookeeper,
                  "For a cluster in ZooKeeper mode, the name of the `zookeeper` target that it depends on. "
                  "Used by `ok-to-stop`.");
  fields.optional("quorum_fetch_timeout", &options.quorum_fetch_timeout,
                  "The controllers' controller.quorum.fetch.timeout.ms.");
  options.groups = read_name_filter(fields, "groups", "Consumer groups to monitor.");
  options.topics = read_name_filter(
      fields, "topics", "Topics whose messages are counted, and for which consumer lag is monitored.");
  config::watched_tls_fields(fields, options.tls);
  kafka_sasl_fields(fields, options.sasl, options.tls);
  canary_fields(fields, options);
  options.events =
      read_event_options(fields, EventSource::kafka,
                         "Topics whose messages are checked for arriving once and in order. They are "
                         "read without a consumer group. The user needs Read on them.");
  for (const auto& one : options.events)
    fields.check("events", options.topics.wants(one.topic), "contains a topic that 'topics' excludes");
  fields.optional("consumer_window", &options.consumer_window,
                  "Time window over which consumer progress is evaluated.");
  fields.optional("worst_partitions", &options.worst_partitions,
                  "Number of most lagging partitions to export per group and topic, in addition to unhealthy "
                  "partitions.");
  fields.optional("series_limit", &options.series_limit,
                  "Maximum number of series for groups, topics and partitions combined. Excess series are "
                  "dropped and counted.");
  fields.optional("compatibility", config::Choice{&options.compatibility, {"none", "kafka_lag_exporter"}},
                  "Also export series under another exporter's metric names, for existing dashboards.");
}

void check(Fields& fields, KafkaOptions& options) {
  fields.check("bootstrap", options.finds_bootstrap || !options.bootstrap.empty(),
               "must list at least one broker");
  std::set<net::HostPort> brokers;
  std::set<net::HostPort> controllers;
  options.bootstrap_at = read_members(fields, {"bootstrap", kBrokerPort}, options.bootstrap, brokers);
  options.controllers_at =
      read_members(fields, {"controllers", kControllerPort}, options.controllers, controllers);
  fields.check("quorum_fetch_timeout", options.quorum_fetch_timeout > Nanoseconds{},
               "must be greater than 0");
  fields.check("consumer_window", options.consumer_window > Nanoseconds{}, "must be greater than 0");
  fields.check("worst_partitions", options.worst_partitions <= kMostWorst,
               fmt::format("must be at most {}", kMostWorst));
  fields.check("series_limit", options.series_limit <= kMostSeries,
               fmt::format("must be at most {}", kMostSeries));
}

}  // namespace

void kafka_fields(Fields& fields, KafkaOptions& options) {
  declare(fields, options);
  check(fields, options);
}

Traits kafka_traits(const KafkaOptions& options) {
  Traits traits;
  traits.fencing = Fencing::fenced;
  traits.failure_detection = options.quorum_fetch_timeout;
  // A controller that cannot fetch for so long stands for election.
  if (!options.controllers_at.empty()) traits.election_timeout = options.quorum_fetch_timeout;
  // A leader that is cut off resigns one and a half time-outs after the cut.
  traits.settling = options.quorum_fetch_timeout * 3 / 2;
  // The default of replica.lag.time.max.ms, for which a stalled follower blocks writes.
  if (options.write_check) traits.failover_time = std::chrono::seconds(30);
  traits.consumers.worst_partitions = static_cast<std::uint32_t>(options.worst_partitions);
  traits.consumers.series_limit = static_cast<std::uint32_t>(options.series_limit);
  traits.consumers.window = options.consumer_window;
  traits.consumers.kafka_lag_exporter_names = options.compatibility == "kafka_lag_exporter";
  return traits;
}

KafkaCanaryOptions kafka_canary(const KafkaOptions& options) {
  KafkaCanaryOptions canary;
  for (const auto& address : options.bootstrap_at)
    canary.brokers += (canary.brokers.empty() ? "" : ",") + address.print();
  canary.topic = options.canary.topic;
  canary.interval = options.canary.interval;
  canary.lost_after = options.canary.lost_after;
  canary.security = {.tls = options.tls.enabled,
                     .ca_file = options.tls.ca_file.value,
                     .cert_file = options.tls.cert_file.value,
                     .key_file = options.tls.key_file.value,
                     .insecure_skip_verify = options.tls.insecure_skip_verify,
                     .mechanism = options.sasl.mechanism,
                     .username = options.sasl.username,
                     .password = options.sasl.password.value,
                     .extensions = options.sasl.extensions};
  return canary;
}

}  // namespace qw::probes
