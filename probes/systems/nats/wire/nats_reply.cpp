#include "probes/systems/nats/wire/nats_reply.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/rfc3339.hpp"
#include "probes/systems/nats/wire/nats_client.hpp"
#include "probes/wire/foreign_time.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

std::uint64_t or_zero(const JsonReader& from, std::string_view key) {
  return from.if_count(key).value_or(0);
}

std::optional<NatsGroup> read_nats_group(JsonReader& from, std::string_view key, std::string id = "") {
  if (!from.has(key)) return std::nullopt;
  auto group = from.inner(key);
  NatsGroup out{std::move(id), group.name("leader"), {}};
  for (auto& peer : group.list("replicas")) {
    // Under load, the slowest replica is rarely `current`.
    constexpr std::uint64_t kInFlight = 32;
    const auto inactive_for = bounded_time<Nanoseconds>(or_zero(peer, "active"));
    const auto lag = or_zero(peer, "lag");
    const bool keeps_up = peer.flag("current") || (lag > 0 && lag <= kInFlight);
    // A lost replica of an idle group stays `current` for ten heartbeats.
    const bool responds = inactive_for > Nanoseconds{} && inactive_for < std::chrono::seconds(3);
    out.peers.push_back({peer.name("name"), peer.flag("offline"), inactive_for, keeps_up && responds});
  }
  return out;
}

/// Equal for groups with the same leader, and the same peers in the same state.
std::string placement_key(NatsGroup group) {
  std::ranges::sort(group.peers, {}, &NatsPeer::name);
  for (const auto& peer : group.peers) group.leader.append(peer.current ? "\n+" : "\n-").append(peer.name);
  return std::move(group.leader);
}

NatsConsumer read_nats_consumer(JsonReader& from) {
  auto config = from.if_inner("config"), delivered = from.if_inner("delivered");
  NatsConsumer out;
  out.name = from.name("name");
  out.created = from.name("created");
  if (from.has("cluster")) {
    auto group = from.inner("cluster");
    const auto* const peers = group.array("replicas");
    out.leader = group.name("leader");
    out.alone = peers == nullptr || peers->empty();
  }
  out.paused = from.flag("paused");
  out.pending = or_zero(from, "num_pending");
  out.unacknowledged = or_zero(from, "num_ack_pending");
  out.pulls = or_zero(from, "num_waiting");
  out.pushes = from.flag("push_bound");
  out.filtered = config.has("filter_subjects") || !config.if_name("filter_subject").value_or("").empty();
  out.expires = or_zero(config, "inactive_threshold") > 0;
  out.floor = or_zero(from.if_inner("ack_floor"), "stream_seq");
  out.redelivered = or_zero(from, "num_redelivered");
  out.deliveries = or_zero(delivered, "consumer_seq");
  out.reached = or_zero(delivered, "stream_seq");
  out.ack_wait = bounded_time<Nanoseconds>(or_zero(config, "ack_wait"));
  out.active = std::max(parse_timestamp(delivered.text("last_active")),
                        parse_timestamp(from.if_inner("ack_floor").text("last_active")));
  return out;
}

NatsSource read_nats_source(const JsonReader& from, std::string name) {
  // `active` is -1 until the first contact with the origin.
  return {.name = std::move(name),
          .lag = or_zero(from, "lag"),
          .inactive_for = bounded_time<Nanoseconds>(or_zero(from, "active")),
          .failed = from.has("error") || (from.has("active") && !from.if_count("active"))};
}

NatsStream read_nats_stream(JsonReader& from, std::optional<WallTime> now) {
  NatsStream out;
  out.name = from.name("name");
  out.created = parse_timestamp(from.text("created"));
  out.group = read_nats_group(from, "cluster", from.name("stream_raft_group"));
  out.messages = or_zero(from.if_inner("state"), "messages");
  out.last = or_zero(from.if_inner("state"), "last_seq");
  out.bytes = or_zero(from.if_inner("state"), "bytes");
  out.first = or_zero(from.if_inner("state"), "first_seq");
  const auto first_at = parse_timestamp(from.if_inner("state").if_name("first_ts").value_or(""));
  if (out.messages > 0 && first_at && now) out.oldest = std::max(*now - *first_at, Nanoseconds{});

  auto config = from.if_inner("config");
  // The limit is tested first, because other streams may have too many subjects to list.
  out.is_write_check =
      out.name == "quorumwatch" || (or_zero(config, "max_msgs") == 1 &&
                                    config.names("subjects") == std::vector{std::string(kNatsCheckSubject)});
  out.max_age = bounded_time<Nanoseconds>(or_zero(config, "max_age"));
  out.limits_subjects = or_zero(config, "max_msgs_per_subject") > 0;
  out.work_queue = config.if_name("retention") == "workqueue";
  out.max_messages = or_zero(config, "max_msgs");
  out.max_bytes = or_zero(config, "max_bytes");
  out.discards_new = config.if_name("discard") == "new";
  out.in_memory = config.if_name("storage") == "memory";
  out.replicas =
      static_cast<unsigned>(std::min<std::uint64_t>(or_zero(config, "num_replicas"), kMaxJsonEntries));
  out.consumer_count = or_zero(from.if_inner("state"), "consumer_count");

  for (auto& source : from.list("sources"))
    out.sources.push_back(read_nats_source(source, source.name("name")));
  if (auto mirror = from.if_inner("config").if_inner("mirror"); mirror.has("name")) {
    const bool whole = mirror.keys().size() == 1;
    if (whole || from.has("mirror")) {
      auto& source = out.sources.emplace_back(read_nats_source(from.if_inner("mirror"), mirror.name("name")));
      source.mirror = true;
      source.whole = whole;
    }
  }
  return out;
}

/// Reads the consumers as they arrive, and the rest of the page at its end.
class NatsJszStream final : public JsonStream<NatsJetStream> {
 public:
  explicit NatsJszStream(NatsConsumerChoice choice)
      : choice_(std::move(choice)),
        items_("consumer_detail",
               [this](std::size_t list, std::string_view item) { return take(list, item); }) {}

  Result<void> put(std::string_view piece) override { return items_.put(piece); }
  std::size_t buffered_bytes() const override { return items_.buffered_bytes(); }
  Result<NatsJetStream> finish() override;

 private:
  struct List {
    std::uint64_t count = 0;
    std::vector<NatsConsumer> consumers;
    std::vector<std::string> led_elsewhere;
    std::map<std::string, NatsGroup> groups;
  };
  Result<void> take(std::size_t number, std::string_view item);

  NatsConsumerChoice choice_;
  std::map<std::uint64_t, List> lists_;
  std::uint64_t taken_ = 0;
  JsonItems items_;
};

Result<void> NatsJszStream::take(std::size_t number, std::string_view item) {
  if (++taken_ > kMaxNatsListed) return fail(ErrorKind::too_large, "more than 50,000 consumers");
  auto& list = lists_[number];
  ++list.count;
  auto from = JsonReader::of(item);
  const auto config = from.if_inner("config");
  const bool durable = config.has("durable_name") || !config.has("inactive_threshold");
  const auto stream = from.if_name("stream_name");
  if (durable && (!stream || choice_.streams.empty() || choice_.streams.contains(*stream))) {
    const auto leader = from.if_inner("cluster").if_name("leader").value_or("");
    if (choice_.server.empty() || leader.empty() || leader == choice_.server) {
      list.consumers.push_back(read_nats_consumer(from));
      if (const auto group = read_nats_group(from, "cluster", list.consumers.back().name))
        list.groups.try_emplace(placement_key(*group), *group);
    } else {
      list.led_elsewhere.push_back(from.name("name"));
    }
  }
  if (!from.good()) return std::unexpected(from.error().error().within("consumer_detail"));
  return {};
}

Result<NatsJetStream> NatsJszStream::finish() {
  const auto rest = items_.finish();
  if (!rest) return std::unexpected(rest.error());
  auto root = JsonReader::of(*rest, kMaxJsonListBytes);
  if (!root.has("server_id")) root.complain("server_id", "a NATS server ID");
  if (root.flag("disabled")) return fail(ErrorKind::rejected, "JetStream is disabled on this server");
  NatsJetStream out{root.name("server_id"),
                    root.if_inner("config").name("domain"),
                    read_nats_group(root, "meta_cluster", "_meta_"),
                    static_cast<unsigned>(std::min<std::uint64_t>(
                        or_zero(root.if_inner("meta_cluster"), "cluster_size"), kMaxJsonEntries)),
                    {}};
  out.memory = {or_zero(root, "memory"), or_zero(root.if_inner("config"), "max_memory")};
  out.files = {or_zero(root, "storage"), or_zero(root.if_inner("config"), "max_storage")};
  out.defers_sync =
      root.if_inner("config").has("sync_interval") && !root.if_inner("config").flag("sync_always");
  out.consumers = std::max(or_zero(root, "consumers"), taken_);
  out.now = parse_timestamp(root.text("now"));

  for (auto& account : root.list("account_details")) {
    if (account.name("name") != "$G") out.has_named_accounts = true;
    for (auto& detail : account.list("stream_detail")) {
      auto& stream = out.streams.emplace_back(read_nats_stream(detail, out.now));
      stream.account = account.name("name");
      stream.account_id = account.name("id");
      // For an account, the reserved amounts are its limits. The largest number means that there is none.
      stream.account_storage = {
          .used = or_zero(account, stream.in_memory ? "memory" : "storage"),
          .limit = or_zero(account, stream.in_memory ? "reserved_memory" : "reserved_storage")};
      const auto number = detail.maybe_plain("consumer_detail");
      const auto list = number ? lists_.find(*number) : lists_.end();
      if (list == lists_.end()) continue;
      stream.consumer_count = std::max(stream.consumer_count, list->second.count);
      stream.consumers = std::move(list->second.consumers);
      stream.consumer_groups = std::move(list->second.groups);
      stream.led_elsewhere = std::move(list->second.led_elsewhere);
    }
  }
  return root.finish(std::move(out));
}

}  // namespace

Result<NatsJetStream> parse_nats_jsz(std::string_view body) {
  return NatsJszStream({}).read_all(body);
}

std::unique_ptr<JsonStream<NatsJetStream>> stream_nats_jsz(NatsConsumerChoice choice) {
  return std::make_unique<NatsJszStream>(std::move(choice));
}

Result<NatsVarz> parse_nats_varz(std::string_view body) {
  auto root = JsonReader::of(body);
  if (!root.has("server_name")) root.complain("server_name", "a name");
  return root.finish(NatsVarz{.name = root.name("server_name"),
                              .connections = {or_zero(root, "connections"), or_zero(root, "max_connections")},
                              .client_port = or_zero(root, "port"),
                              .http_port = or_zero(root, "http_port"),
                              .https_port = or_zero(root, "https_port"),
                              .requires_tls = root.flag("tls_required"),
                              .requires_certificate = root.flag("tls_verify")});
}

Result<NatsConnections> parse_nats_connz(std::string_view body) {
  auto root = JsonReader::of(body);
  NatsConnections out{.total = root.plain("total"), .clients = {}};
  for (auto& connection : root.list("connections")) {
    const bool has_worked = or_zero(connection, "in_msgs") > 0 || or_zero(connection, "subscriptions") > 0;
    if (has_worked && connection.if_name("type").value_or("nats") == "nats")
      out.clients.push_back({.id = or_zero(connection, "cid"), .ip = connection.name("ip")});
  }
  return root.finish(std::move(out));
}

Result<NatsAccountRefusal> parse_nats_account_refusal(std::string_view body) {
  auto root = JsonReader::of(body);
  const auto now = parse_timestamp(root.text("now"));
  NatsAccountRefusal out;
  for (auto& connection : root.list("connections")) {
    if (connection.text("reason") != "Maximum Account Connections Exceeded") continue;
    const auto stop = parse_timestamp(connection.text("stop"));
    if (now && stop) out.ago = std::min<Nanoseconds>(out.ago.value_or(Nanoseconds::max()), *now - *stop);
  }
  return root.finish(out);
}

Result<NatsRafts> parse_nats_raftz(std::string_view body) {
  auto root = JsonReader::of(body, kMaxJsonListBytes);
  NatsRafts out;
  for (const auto& name : root.keys()) {
    const auto account = root.if_inner(name);
    for (const auto& id : account.keys()) {
      auto group = account.if_inner(id);
      const auto state = group.text("state");
      out[id] = {state == "LEADER", state == "CANDIDATE", group.plain("term"),
                 group.if_inner("peers").if_inner(group.text("leader")).name("name")};
    }
  }
  return root.finish(std::move(out));
}

}  // namespace qw::wire
