#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "probes/wire/json_items.hpp"

/// The pages of the monitoring port of NATS. Errors: protocol, too_large.
namespace qw::wire {

struct NatsPeer {
  std::string name;
  bool offline = false;
  Nanoseconds inactive_for{};  ///< 0: there has been no contact
  bool current = false;        ///< it lacks at most the entries that are in flight
};
/// A Raft group as one server reports it. `peers` is reliable only on the leader.
struct NatsGroup {
  std::string id;      ///< its key in /raftz; empty before NATS 2.10
  std::string leader;  ///< a server's name; empty: none
  std::vector<NatsPeer> peers;
};

struct NatsConsumer {
  std::string name, created;
  std::optional<std::string> leader;  ///< as in NatsGroup; nullopt: the consumer has no group
  bool alone = false;                 ///< its group has no other replica
  bool paused = false;
  std::uint64_t pending = 0, unacknowledged = 0;
  std::uint64_t pulls = 0;  ///< that are waiting
  bool pushes = false;      ///< to a subscription that exists
  bool filtered = false;
  bool expires = false;            ///< it has an inactive_threshold
  std::uint64_t floor = 0;         ///< the stream's sequence up to which everything is acknowledged
  std::uint64_t redelivered = 0;   ///< unfinished messages that were delivered more than once
  std::uint64_t deliveries = 0;    ///< repeated ones too
  std::uint64_t reached = 0;       ///< the stream's sequence
  std::optional<WallTime> active;  ///< its last delivery or acknowledgement, by the server's clock
  Nanoseconds ack_wait{};
};

/// A stream that another one copies.
struct NatsSource {
  std::string name;
  std::uint64_t lag = 0;
  bool mirror = false;
  bool whole = false;          ///< a mirror without a filter, of a stream of the same account
  Nanoseconds inactive_for{};  ///< since the last contact with the origin
  bool failed = false;         ///< there has been no contact, or the server reports an error
};

/// The JetStream memory or file storage of a server or an account in bytes, or a server's connections.
struct NatsUsage {
  std::uint64_t used = 0;
  std::uint64_t limit = 0;  ///< 0: not reported, or this kind of storage is disabled
};

struct NatsStream {
  std::string account, account_id, name;
  std::optional<WallTime> created;
  std::optional<NatsGroup> group;
  std::uint64_t messages = 0, last = 0;
  std::uint64_t consumer_count = 0;        ///< on this server, also ephemeral ones
  std::vector<NatsConsumer> consumers;     ///< the durable ones, if they were requested
  std::vector<std::string> led_elsewhere;  ///< only the names of further ones; see NatsConsumerChoice
  std::vector<NatsSource> sources;
  std::uint64_t bytes = 0, first = 0;
  std::optional<Nanoseconds> oldest;  ///< the age of the first message
  // From the stream's configuration, if that was requested. 0: no limit.
  std::uint64_t max_messages = 0, max_bytes = 0;
  Nanoseconds max_age{};
  bool limits_subjects = false, work_queue = false;
  bool discards_new = false;    ///< at a limit it rejects new messages instead of deleting old ones
  bool is_write_check = false;  ///< it has the name or the settings of the write check's stream
  bool in_memory = false;
  unsigned replicas = 0;  ///< as configured
  /// The distinct groups of `consumers`. Each `id` is the name of the first consumer with such a group.
  std::map<std::string, NatsGroup> consumer_groups = {};
  NatsUsage account_storage = {};  ///< of its kind of storage, in the whole cluster
};

struct NatsJetStream {
  std::string server_id, domain;
  std::optional<NatsGroup> meta;  ///< nullopt: the server is not clustered
  unsigned meta_size = 0;
  std::vector<NatsStream> streams;
  NatsUsage memory = {}, files = {};
  std::uint64_t consumers = 0;  ///< on this server, in all accounts
  std::optional<WallTime> now = std::nullopt;
  bool defers_sync = false;         ///< reported since 2.10
  bool has_named_accounts = false;  ///< JetStream is enabled for an account other than the global one
};
/// Fails with `rejected` if JetStream is disabled.
Result<NatsJetStream> parse_nats_jsz(std::string_view body);

/// A server lists every consumer that it has a replica of.
inline constexpr std::uint64_t kMaxNatsListed = 50'000;
struct NatsConsumerChoice {
  std::string server;  ///< if not empty, only names are kept of consumers that another one leads
  std::set<std::string, std::less<>> streams;  ///< if not empty, the consumers of other streams are dropped
};
/// As parse_nats_jsz(), for a page with many consumers.
std::unique_ptr<JsonStream<NatsJetStream>> stream_nats_jsz(NatsConsumerChoice choice);

struct NatsVarz {
  std::string name;
  NatsUsage connections;
  std::uint64_t client_port = 0, http_port = 0, https_port = 0;  ///< 0: none
  bool requires_tls = false, requires_certificate = false;       ///< from clients
};
Result<NatsVarz> parse_nats_varz(std::string_view body);

struct NatsConnection {
  std::uint64_t id = 0;  ///< rises with each connection of a server process
  std::string ip;
};
struct NatsConnections {
  std::uint64_t total = 0;
  /// Those on the page that use the NATS protocol, and have published or subscribed.
  std::vector<NatsConnection> clients;
};
Result<NatsConnections> parse_nats_connz(std::string_view body);

struct NatsAccountRefusal {
  std::optional<Nanoseconds> ago;  ///< by the server's clock; nullopt if the page has no such connection
};
/// Finds the last connection on a page of /connz that the server closed because of its account's limit.
Result<NatsAccountRefusal> parse_nats_account_refusal(std::string_view body);

struct NatsRaft {
  bool leads = false, campaigns = false;
  std::uint64_t term = 0;
  std::string leader;  ///< a server's name
};
/// By group, whatever the account is called.
using NatsRafts = std::map<std::string, NatsRaft>;
Result<NatsRafts> parse_nats_raftz(std::string_view body);

}  // namespace qw::wire
