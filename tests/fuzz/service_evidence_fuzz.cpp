// Any bytes as the reply to a write check, as evidence of refused work, as a kernel table or as a stored
// history: no crash, and no parser consumes more than it was given.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "probes/common/service/stored_history.hpp"
#include "probes/host/wire/proc_storage.hpp"
#include "probes/systems/cassandra/wire/cassandra_topology.hpp"
#include "probes/systems/nats/wire/nats_client.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"
#include "probes/systems/redis/wire/redis_clients.hpp"
#include "probes/systems/redis/wire/redis_storage.hpp"
#include "probes/systems/zookeeper/wire/zookeeper_session.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace wire = qw::wire;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto operation = wire::read_nats_operation(text).value_or(std::nullopt);
  if (operation && (operation->bytes == 0 || operation->bytes > size)) std::abort();
  static_cast<void>(wire::zookeeper::read_length(text.substr(0, wire::zookeeper::kLengthBytes)));
  static_cast<void>(wire::zookeeper::read_code(text));
  static_cast<void>(wire::parse_rabbitmq_stopped_vhosts(text));
  static_cast<void>(wire::parse_rabbitmq_routed(text));
  static_cast<void>(wire::parse_rabbitmq_connection_limits(text));
  static_cast<void>(wire::read_redis_storage(text));
  if (const auto blocked = wire::read_redis_blocked_clients(text); blocked.without_timeout > blocked.all)
    std::abort();
  // The first line is a node's tokens, and the rest is a keyspace's replication.
  const std::string tokens(text.substr(0, text.find('\n')));
  const wire::SqlRows rows{{{{"host_id", "a"},
                             {"data_center", "east"},
                             {"tokens", tokens},
                             {"replication", std::string(text.substr(tokens.size()))}}}};
  if (wire::CassandraTopology(rows, rows).lacks_quorum({"b"})) std::abort();
  static_cast<void>(wire::parse_mounts(text));
  static_cast<void>(wire::parse_disk_activity(text));
  static_cast<void>(wire::parse_oom_kills(text));
  using qw::probes::StoredHistory;
  if (const auto history = StoredHistory::parse(text)) {
    const auto again = StoredHistory::parse(history->print());
    if (!again || again->identity != history->identity || again->position != history->position) std::abort();
  }
  return 0;
}
