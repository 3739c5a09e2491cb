#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

#include <algorithm>
#include <span>
#include "probes/wire/foreign_time.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxRabbitmqEntries = 100'000;

void read_queue_settings(JsonReader& from, RabbitmqQueue& out) {
  const auto arguments = from.if_inner("arguments"), policy = from.if_inner("effective_policy_definition");
  const auto text = [&](const std::string& key) {
    return arguments.has("x-" + key) ? arguments.if_name("x-" + key) : policy.if_name(key);
  };
  out.dead_letter_exchange = text("dead-letter-exchange");
  out.dead_letter_key = text("dead-letter-routing-key");
  out.ttl =
      arguments.has("x-message-ttl") ? arguments.if_count("x-message-ttl") : policy.if_count("message-ttl");
  // A policy that expires unused queues does not indicate their purpose.
  out.expires = arguments.has("x-expires");
  out.limited = arguments.has("x-max-length") || arguments.has("x-max-length-bytes") ||
                policy.has("max-length") || policy.has("max-length-bytes");
  out.rejects_overflow = text("overflow").value_or("").starts_with("reject-publish");
  for (const auto limit : {policy.if_count("delivery-limit"), arguments.if_count("x-delivery-limit"),
                           from.if_count("delivery_limit")}) {
    if (limit) out.delivery_limit = limit;
  }
}

void read_queue_counts(JsonReader& from, RabbitmqQueue& out) {
  out.messages = from.if_count("messages");
  out.persistent = from.if_count("messages_persistent").value_or(0);
  out.ready = from.if_count("messages_ready");
  out.unacknowledged = from.if_count("messages_unacknowledged");
  out.consumers = from.if_count("consumers");
  out.dead_letters = from.if_count("messages_dlx");
  out.head_timestamp = from.if_count("head_message_timestamp").value_or(0);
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

/// If both an argument and a policy set a limit, the lower one applies.
std::optional<std::uint64_t> read_queue_limit(const JsonReader& from, const std::string& key) {
  const auto argument = from.if_inner("arguments").if_count("x-" + key);
  const auto policy = from.if_inner("effective_policy_definition").if_count(key);
  return argument && policy ? std::min(argument, policy) : std::max(argument, policy);
}

/// Consumers make room now and then, so the length of a full queue is often just below its limit.
bool is_queue_full(const JsonReader& from, std::uint64_t ready) {
  if (ready == 0) return false;
  const auto length = read_queue_limit(from, "max-length"), size = read_queue_limit(from, "max-length-bytes");
  const auto bytes = from.if_count("message_bytes_ready").value_or(0);
  return (length && ready >= *length - (*length / 100)) ||
         (size && bytes + (bytes / ready) > *size - (*size / 100));
}

/// `before`: the queues so far, of which a recent one may have the same placement.
RabbitmqQueue read_rabbitmq_queue(JsonReader& item, std::span<const RabbitmqQueue> before) {
  constexpr std::size_t kMaxCompared = 32;
  RabbitmqQueue queue;
  queue.vhost = item.name("vhost");
  queue.name = item.name("name");
  queue.exclusive = item.flag("exclusive");
  queue.durable = item.flag("durable");
  queue.auto_delete = item.flag("auto_delete");
  const auto state = item.if_name("state");
  queue.serves = state != "down" && state != "crashed" && state != "stopped" && state != "minority";
  read_queue_settings(item, queue);
  read_queue_counts(item, queue);
  queue.is_full = queue.limited && is_queue_full(item, queue.ready.value_or(0));
  RabbitmqPlacement placement;
  placement.type = item.name("type");
  placement.node = item.if_name("node").value_or("");
  placement.leader = item.if_name("leader").value_or("");
  if (!item.if_name("members")) placement.members = item.names("members");
  if (!item.if_name("online")) placement.online = item.names("online");
  if (!item.if_name("slave_nodes")) placement.mirrors = item.names("slave_nodes");
  if (!item.if_name("synchronised_slave_nodes"))
    placement.synchronised = item.names("synchronised_slave_nodes");
  std::ranges::sort(placement.members);
  std::ranges::sort(placement.online);
  const auto recent = before.last(std::min(before.size(), kMaxCompared));
  const auto same =
      std::ranges::find_if(recent, [&](const auto& other) { return *other.placement == placement; });
  queue.placement = same != recent.end() ? same->placement
                                         : std::make_shared<const RabbitmqPlacement>(std::move(placement));
  return queue;
}

}  // namespace

Result<RabbitmqOverview> parse_rabbitmq_overview(std::string_view body) {
  auto root = JsonReader::of(body);
  if (root.good() && !root.has("node"))
    return fail(ErrorKind::rejected, "the reply contains no node name: give the user the 'monitoring' tag");
  return root.finish(RabbitmqOverview{
      .node = root.name("node"), .queues = root.if_inner("object_totals").if_count("queues").value_or(0)});
}

Result<RabbitmqTotals> parse_rabbitmq_totals(std::string_view body) {
  const auto root = JsonReader::of(body);
  const auto stats = root.if_inner("message_stats");
  return root.finish(
      RabbitmqTotals{.published = stats.if_count("publish").value_or(0),
                     .confirmed = stats.if_count("confirm").value_or(0),
                     .delivered = stats.if_count("deliver_get").value_or(0),
                     .messages = root.if_inner("queue_totals").if_count("messages").value_or(0)});
}

Result<std::uint64_t> parse_rabbitmq_waiting_channels(std::string_view body) {
  auto root = JsonReader::of(body);
  std::uint64_t waiting = 0;
  for (const auto& channel : root.list("items")) {
    if (channel.if_count("messages_unconfirmed") > 0U) ++waiting;
  }
  return root.finish(waiting);
}

Result<std::map<std::string, RabbitmqListeners>> parse_rabbitmq_listeners(std::string_view body) {
  auto root = JsonReader::of(body);
  std::map<std::string, RabbitmqListeners> out;
  for (auto& listener : root.list("listeners")) {
    auto& ports = out[listener.name("node")];
    const auto protocol = listener.text("protocol");
    const auto port = listener.if_count("port").value_or(0);
    if (protocol == "amqp") ports.amqp = port;
    if (protocol == "amqp/ssl") ports.amqps = port;
    if (protocol == "http") ports.http = port;
    if (protocol == "https") ports.https = port;
  }
  return root.finish(std::move(out));
}

Result<std::map<std::string, std::uint64_t>> parse_rabbitmq_connection_limits(std::string_view body) {
  auto root = JsonReader::of(body);
  std::map<std::string, std::uint64_t> out;
  for (auto& entry : root.list("")) {
    const auto limit = entry.if_inner("value").if_count("max-connections").value_or(0);
    if (limit > 0) out[entry.name(entry.has("user") ? "user" : "vhost")] = limit;
  }
  return root.finish(std::move(out));
}

std::unique_ptr<JsonStream<RabbitmqCount>> stream_rabbitmq_count() {
  return std::make_unique<JsonListStream<RabbitmqCount>>(
      [](std::string_view /*item*/, RabbitmqCount& count) -> Result<void> {
        ++count.entries;
        return {};
      });
}

Result<std::vector<RabbitmqNode>> parse_rabbitmq_nodes(std::string_view body) {
  auto root = JsonReader::of(body);
  std::vector<RabbitmqNode> out;
  for (auto& node : root.list("")) {
    const auto applications = node.list("applications");
    const auto runs = [&applications](std::string_view name) {
      return std::ranges::any_of(applications, [name](const JsonReader& application) {
        return application.if_name("name") == name;
      });
    };
    const auto alarm = [&node](std::string_view key) {
      return node.has(key) ? std::optional(node.flag(key)) : std::nullopt;
    };
    out.push_back({node.name("name"), node.flag("running"), runs("mnesia"), node.names("partitions"),
                   runs("khepri"), alarm("mem_alarm"), alarm("disk_free_alarm"),
                   node.if_count("uptime").transform(&bounded_time<std::chrono::milliseconds>)});
    const bool counts_sockets = node.if_count("sockets_total") > 0U;
    out.back().descriptors = node.if_count(counts_sockets ? "sockets_used" : "fd_used").value_or(0);
    out.back().max_descriptors = node.if_count(counts_sockets ? "sockets_total" : "fd_total").value_or(0);
    out.back().connections_created = node.if_count("connection_created");
    out.back().disk_free = node.if_count("disk_free").value_or(0);
    out.back().disk_free_limit = node.if_count("disk_free_limit").value_or(0);
  }
  return root.finish(std::move(out));
}

Result<std::vector<std::string>> parse_rabbitmq_stopped_vhosts(std::string_view body) {
  auto root = JsonReader::of(body);
  return root.finish(root.names("virtual-hosts"));
}

Result<bool> parse_rabbitmq_routed(std::string_view body) {
  auto root = JsonReader::of(body);
  if (!root.has("routed")) root.complain("routed", "a boolean");
  return root.finish(root.flag("routed"));
}

Result<RabbitmqQueues> parse_rabbitmq_queues(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  RabbitmqQueues out{{}, root.plain("page_count")};
  for (auto& item : root.list("items")) out.queues.push_back(read_rabbitmq_queue(item, out.queues));
  return root.finish(std::move(out));
}

Result<RabbitmqQueue> parse_rabbitmq_queue(std::string_view body) {
  auto root = JsonReader::of(body);
  if (!root.has("name")) root.complain("name", "the name of a queue");
  return root.finish(read_rabbitmq_queue(root, {}));
}

std::unique_ptr<JsonStream<std::vector<RabbitmqBinding>>> stream_rabbitmq_bindings(RabbitmqExchanges from) {
  return std::make_unique<JsonListStream<std::vector<RabbitmqBinding>>>(
      [from = std::move(from)](std::string_view item, std::vector<RabbitmqBinding>& into) -> Result<void> {
        auto binding = JsonReader::of(item);
        if (binding.text("destination_type") == "queue" &&
            from.contains({binding.name("vhost"), binding.name("source")}))
          into.push_back({binding.name("vhost"), binding.name("source"), binding.name("destination"),
                          binding.name("routing_key")});
        if (!binding.good()) return binding.error();
        if (into.size() > kMaxRabbitmqEntries)
          return fail(ErrorKind::too_large, "dead-letter exchanges have more than 100,000 bindings");
        return {};
      });
}

std::unique_ptr<JsonStream<std::set<std::string>>> stream_rabbitmq_vhosts() {
  return std::make_unique<JsonListStream<std::set<std::string>>>(
      [](std::string_view item, std::set<std::string>& into) -> Result<void> {
        auto entry = JsonReader::of(item);
        into.insert(entry.name(entry.has("vhost") ? "vhost" : "name"));
        if (!entry.good()) return entry.error();
        if (into.size() > kMaxRabbitmqEntries)
          return fail(ErrorKind::too_large, "more than 100,000 virtual hosts");
        return {};
      });
}

Result<std::vector<RabbitmqReplica>> parse_rabbitmq_replicas(std::string_view body) {
  auto root = JsonReader::of(body);
  std::vector<RabbitmqReplica> out;
  for (auto& replica : root.list("")) {
    if (const auto committed = replica.if_count("Commit Index"))
      out.push_back({replica.name("Node Name"), *committed,
                     replica.if_name("Membership").value_or("voter") == "voter",
                     replica.if_count("Last Log Index").value_or(0)});
  }
  return root.finish(std::move(out));
}

}  // namespace qw::wire
