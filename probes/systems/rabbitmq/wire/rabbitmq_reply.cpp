#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

#include <set>
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

void read_queue_settings(JsonReader& from, RabbitmqQueue& out) {
  const auto arguments = from.if_inner("arguments"), policy = from.if_inner("effective_policy_definition");
  const auto text = [&](const std::string& key) {
    return arguments.has("x-" + key) ? arguments.if_name("x-" + key) : policy.if_name(key);
  };
  out.dead_letter_exchange = text("dead-letter-exchange");
  out.dead_letter_key = text("dead-letter-routing-key");
  out.ttl =
      arguments.has("x-message-ttl") ? arguments.if_count("x-message-ttl") : policy.if_count("message-ttl");
  // A policy that expires unused queues says nothing about their purpose.
  out.expires = arguments.has("x-expires");
  out.limited = arguments.has("x-max-length") || arguments.has("x-max-length-bytes") ||
                policy.has("max-length") || policy.has("max-length-bytes");
  for (const auto limit : {policy.if_count("delivery-limit"), arguments.if_count("x-delivery-limit"),
                           from.if_count("delivery_limit")}) {
    if (limit) out.delivery_limit = limit;
  }
}

void read_queue_counts(JsonReader& from, RabbitmqQueue& out) {
  out.messages = from.if_count("messages");
  out.ready = from.if_count("messages_ready");
  out.unacknowledged = from.if_count("messages_unacknowledged");
  out.consumers = from.if_count("consumers");
  out.dead_letters = from.if_count("messages_dlx");
  // Counters that have never moved are left out; rates are there unless all statistics are off.
  if (!from.has("message_stats") && !from.has("messages_details")) return;
  const auto count = [stats = from.if_inner("message_stats")](std::string_view key) {
    return stats.if_count(key).value_or(0);
  };
  if (count("publish") > 0) out.published = count("publish");
  out.delivered = count("deliver_get");
  if (out.delivered == 0 && (out.consumers > 0U || out.unacknowledged > 0U)) return;
  out.done = count("ack") + count("deliver_no_ack") + count("get_no_ack");
  out.redelivered = count("redeliver");
}

}  // namespace

Result<std::string> parse_rabbitmq_self(std::string_view body) {
  auto root = JsonReader::of(body);
  if (root.good() && !root.has("node"))
    return fail(ErrorKind::rejected, "the reply contains no node name: give the user the 'monitoring' tag");
  return root.finish(root.name("node"));
}

Result<std::vector<RabbitmqNode>> parse_rabbitmq_nodes(std::string_view body) {
  auto root = JsonReader::of(body);
  std::vector<RabbitmqNode> out;
  for (auto& node : root.list("")) {
    const auto applications = node.list("applications");
    const auto runs = [&applications](std::string_view name) {
      return std::ranges::any_of(applications,
                                 [name](const JsonReader& one) { return one.if_name("name") == name; });
    };
    const auto alarm = [&node](std::string_view key) {
      return node.has(key) ? std::optional(node.flag(key)) : std::nullopt;
    };
    out.push_back({node.name("name"), node.flag("running"), runs("mnesia"), node.names("partitions"),
                   runs("khepri"), alarm("mem_alarm"), alarm("disk_free_alarm")});
  }
  return root.finish(std::move(out));
}

Result<RabbitmqQueues> parse_rabbitmq_queues(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  RabbitmqQueues out{{}, root.plain("page_count")};
  for (auto& item : root.list("items")) {
    auto& queue = out.queues.emplace_back();
    queue.vhost = item.name("vhost");
    queue.name = item.name("name");
    queue.type = item.name("type");
    queue.node = item.if_name("node").value_or("");
    queue.exclusive = item.flag("exclusive");
    queue.auto_delete = item.flag("auto_delete");
    const auto state = item.if_name("state");
    queue.serves = state != "down" && state != "crashed" && state != "stopped" && state != "minority";
    read_queue_settings(item, queue);
    read_queue_counts(item, queue);
    queue.leader = item.if_name("leader").value_or("");
    if (!item.if_name("members")) queue.members = item.names("members");
    if (!item.if_name("online")) queue.online = item.names("online");
  }
  return root.finish(std::move(out));
}

Result<std::vector<RabbitmqBinding>> parse_rabbitmq_bindings(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  std::vector<RabbitmqBinding> out;
  for (auto& one : root.list("")) {
    if (one.text("destination_type") == "queue")
      out.push_back(
          {one.name("vhost"), one.name("source"), one.name("destination"), one.name("routing_key")});
  }
  return root.finish(std::move(out));
}

Result<std::vector<std::string>> parse_rabbitmq_vhosts(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  std::set<std::string> names;
  for (auto& one : root.list("")) names.insert(one.name(one.has("vhost") ? "vhost" : "name"));
  return root.finish(std::vector(names.begin(), names.end()));
}

Result<std::vector<RabbitmqReplica>> parse_rabbitmq_replicas(std::string_view body) {
  auto root = JsonReader::of(body);
  std::vector<RabbitmqReplica> out;
  for (auto& one : root.list("")) {
    if (const auto committed = one.if_count("Commit Index"))
      out.push_back({one.name("Node Name"), *committed});
  }
  return root.finish(std::move(out));
}

}  // namespace qw::wire
