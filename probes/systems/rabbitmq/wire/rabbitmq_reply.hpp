#pragma once
#include <optional>
#include <string>
#include <vector>
#include "daemon/base/error.hpp"

/// The replies of RabbitMQ's management API. Errors: protocol, too_large.
namespace qw::wire {

/// Of /api/overview: the node that answers.
Result<std::string> parse_rabbitmq_self(std::string_view body);

struct RabbitmqNode {
  std::string name;
  bool running = false;
  bool mnesia = false;  ///< it keeps the metadata there, and not in Khepri
  std::vector<std::string> partitions;
  bool khepri = false;  ///< Khepri is running; both are false while the node has no statistics
  std::optional<bool> memory_alarm = std::nullopt, disk_alarm = std::nullopt;
};
Result<std::vector<RabbitmqNode>> parse_rabbitmq_nodes(std::string_view body);

struct RabbitmqQueue {
  std::string vhost, name, type, node;
  bool exclusive = false, auto_delete = false;
  bool expires = false;  ///< it was declared with x-expires
  bool serves = true;    ///< false: down, crashed, stopped or in a minority
  // Nothing: statistics are off, or not there yet.
  std::optional<std::uint64_t> messages, ready, unacknowledged, consumers;
  std::optional<std::uint64_t> dead_letters;  ///< that a quorum queue still holds
  // Only AMQP 0-9-1 channels feed these. Nullopt where other clients may be at work.
  std::optional<std::uint64_t> published, done, redelivered;
  std::uint64_t delivered = 0;
  // By its arguments or its policy.
  std::optional<std::string> dead_letter_exchange, dead_letter_key;
  std::optional<std::uint64_t> ttl;  ///< of its messages, in milliseconds
  bool limited = false;              ///< it has a maximum length
  std::optional<std::uint64_t> delivery_limit;
  // Of a quorum queue.
  std::string leader;
  std::vector<std::string> members, online;
};
struct RabbitmqQueues {
  std::vector<RabbitmqQueue> queues;
  std::uint64_t pages = 0;
};
/// What to ask for: all columns cost ten times as much.
inline constexpr std::string_view kRabbitmqColumns =
    "name,vhost,type,state,node,exclusive,auto_delete,messages_dlx,arguments,effective_policy_definition,"
    "delivery_limit,"
    "messages,messages_ready,messages_unacknowledged,messages_details.rate,consumers,leader,members,online,"
    "message_stats.publish,message_stats.ack,message_stats.redeliver,message_stats.deliver_get,"
    "message_stats.deliver_no_ack,message_stats.get_no_ack";
Result<RabbitmqQueues> parse_rabbitmq_queues(std::string_view body);

struct RabbitmqBinding {
  std::string vhost, exchange, queue, key;
};
/// Those that lead to queues.
Result<std::vector<RabbitmqBinding>> parse_rabbitmq_bindings(std::string_view body);
/// Each once: the names of /api/vhosts, or where the entries of another list are.
Result<std::vector<std::string>> parse_rabbitmq_vhosts(std::string_view body);

/// A member of a quorum queue, by its own word (RabbitMQ 4).
struct RabbitmqReplica {
  std::string node;
  std::uint64_t committed = 0;
};
Result<std::vector<RabbitmqReplica>> parse_rabbitmq_replicas(std::string_view body);

}  // namespace qw::wire
