#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "probes/wire/json_items.hpp"

/// The replies of RabbitMQ's management API. Errors: protocol, too_large.
namespace qw::wire {

struct RabbitmqOverview {
  std::string node;          ///< the responding node
  std::uint64_t queues = 0;  ///< in the whole cluster; 0 if it is not reported
};
Result<RabbitmqOverview> parse_rabbitmq_overview(std::string_view body);

/// Running totals of the whole cluster, from its AMQP 0-9-1 channels. They are 0 if statistics are disabled.
struct RabbitmqTotals {
  std::uint64_t published = 0, confirmed = 0, delivered = 0;
  std::uint64_t messages = 0;  ///< that are in the queues now
  bool operator==(const RabbitmqTotals&) const = default;
};
Result<RabbitmqTotals> parse_rabbitmq_totals(std::string_view body);
/// How many channels on a page of /api/channels have unconfirmed messages.
Result<std::uint64_t> parse_rabbitmq_waiting_channels(std::string_view body);

/// A port is 0 if the node has no such listener.
struct RabbitmqListeners {
  std::uint64_t amqp = 0, amqps = 0, http = 0, https = 0;
};
/// The listeners in /api/overview, by node.
Result<std::map<std::string, RabbitmqListeners>> parse_rabbitmq_listeners(std::string_view body);

struct RabbitmqNode {
  std::string name;
  bool running = false;
  bool mnesia = false;  ///< the metadata store is Mnesia, not Khepri
  std::vector<std::string> partitions;
  bool khepri = false;  ///< Khepri is running; both are false while the node has no statistics
  std::optional<bool> memory_alarm = std::nullopt, disk_alarm = std::nullopt;
  std::optional<Nanoseconds> uptime = std::nullopt;

  std::uint64_t descriptors = 0, max_descriptors = 0;  ///< sockets before 4.0, and open files since then
  std::uint64_t disk_free = 0, disk_free_limit = 0;
  std::optional<std::uint64_t> connections_created = std::nullopt;
};
Result<std::vector<RabbitmqNode>> parse_rabbitmq_nodes(std::string_view body);

/// The stopped virtual hosts in a failed /api/health/checks/virtual-hosts.
Result<std::vector<std::string>> parse_rabbitmq_stopped_vhosts(std::string_view body);
/// The positive values of max-connections in /api/vhost-limits or /api/user-limits, by virtual host or user.
Result<std::map<std::string, std::uint64_t>> parse_rabbitmq_connection_limits(std::string_view body);
struct RabbitmqCount {
  std::uint64_t entries = 0;
};
/// Counts the entries of a list.
std::unique_ptr<JsonStream<RabbitmqCount>> stream_rabbitmq_count();
/// Whether a published message has reached a queue.
Result<bool> parse_rabbitmq_routed(std::string_view body);

/// The name of the write check's exchange and queue.
inline constexpr std::string_view kRabbitmqWriteCheck = "quorumwatch.write_check";
/// The virtual host that holds nothing else.
inline constexpr std::string_view kRabbitmqCheckVhost = "quorumwatch";

/// The type of a queue and the nodes that it runs on. Most queues share theirs with many others.
struct RabbitmqPlacement {
  std::string type, node;
  // Of a quorum queue.
  std::string leader;
  std::vector<std::string> members, online;
  std::vector<std::string> mirrors = {}, synchronised = {};  ///< of a classic queue, before 4.0
  bool operator==(const RabbitmqPlacement&) const = default;
};

struct RabbitmqQueue {
  std::string vhost, name;
  std::shared_ptr<const RabbitmqPlacement> placement;  ///< never null in a parsed queue
  SteadyTime requested, received;                      ///< set by the caller
  bool exclusive = false, auto_delete = false;
  bool expires = false;  ///< it was declared with x-expires
  bool serves = true;    ///< false: down, crashed, stopped or in a minority
  // Nullopt if statistics are disabled or not yet available.
  std::optional<std::uint64_t> messages, ready, unacknowledged, consumers;
  std::optional<std::uint64_t> dead_letters;  ///< that a quorum queue still holds
  std::uint64_t head_timestamp = 0;  ///< that the publisher set on the first message, in Unix time; 0: none
  // Only AMQP 0-9-1 channels feed these. Nullopt where other clients may be at work.
  std::optional<std::uint64_t> published, done, redelivered;
  std::uint64_t delivered = 0;
  // By its arguments or its policy.
  std::optional<std::string> dead_letter_exchange, dead_letter_key;
  std::optional<std::uint64_t> ttl;  ///< of its messages, in milliseconds
  bool limited = false;              ///< it has a maximum length
  bool rejects_overflow = false;
  bool is_full = false;  ///< its ready messages have reached its maximum length or size
  std::optional<std::uint64_t> delivery_limit;
  bool durable = false;
  std::uint64_t persistent = 0;  ///< of the messages of a classic queue
};
struct RabbitmqQueues {
  std::vector<RabbitmqQueue> queues;
  std::uint64_t pages = 0;
};
/// The columns to request. Requesting all of them costs ten times as much.
inline constexpr std::string_view kRabbitmqColumns =
    "name,vhost,type,state,node,exclusive,auto_delete,messages_dlx,arguments,effective_policy_definition,"
    "delivery_limit,slave_nodes,synchronised_slave_nodes,head_message_timestamp,"
    "message_bytes_ready,messages,messages_ready,messages_unacknowledged,messages_details.rate,consumers,"
    "leader,members,online,durable,messages_persistent,"
    "message_stats.publish,message_stats.ack,message_stats.redeliver,message_stats.deliver_get,"
    "message_stats.deliver_no_ack,message_stats.get_no_ack";
Result<RabbitmqQueues> parse_rabbitmq_queues(std::string_view body);
Result<RabbitmqQueue> parse_rabbitmq_queue(std::string_view body);

struct RabbitmqBinding {
  std::string vhost, exchange, queue, key;
};
/// Virtual host and name.
using RabbitmqExchanges = std::set<std::pair<std::string, std::string>>;
/// Keeps the bindings that lead from these exchanges to queues, at most 100,000.
std::unique_ptr<JsonStream<std::vector<RabbitmqBinding>>> stream_rabbitmq_bindings(RabbitmqExchanges from);
/// The names in /api/vhosts, or the virtual hosts of the entries of another list.
std::unique_ptr<JsonStream<std::set<std::string>>> stream_rabbitmq_vhosts();

/// A member of a quorum queue, as it reports itself (RabbitMQ 4).
struct RabbitmqReplica {
  std::string node;
  std::uint64_t committed = 0;
  bool votes = true;
  std::uint64_t appended = 0;  ///< the last entry of its log, which may not be on disk yet
};
Result<std::vector<RabbitmqReplica>> parse_rabbitmq_replicas(std::string_view body);

}  // namespace qw::wire
