// Any text as a reply of RabbitMQ, NATS or Temporal: no crash.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/systems/nats/wire/nats_reply.hpp"
#include "probes/systems/nats/wire/nats_routes.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"
#include "probes/systems/temporal/wire/temporal_reply.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(qw::wire::parse_rabbitmq_overview(text));
  static_cast<void>(qw::wire::parse_rabbitmq_totals(text));
  static_cast<void>(qw::wire::parse_rabbitmq_waiting_channels(text));
  static_cast<void>(qw::wire::parse_rabbitmq_listeners(text));
  static_cast<void>(qw::wire::parse_rabbitmq_nodes(text));
  static_cast<void>(qw::wire::parse_rabbitmq_queues(text));
  static_cast<void>(qw::wire::parse_rabbitmq_queue(text));
  static_cast<void>(qw::wire::stream_rabbitmq_bindings({{"/", "dlx"}})->read_all(text));
  static_cast<void>(qw::wire::stream_rabbitmq_vhosts()->read_all(text));
  static_cast<void>(qw::wire::stream_rabbitmq_count()->read_all(text));
  static_cast<void>(qw::wire::parse_rabbitmq_replicas(text));
  const auto whole = qw::wire::parse_nats_jsz(text);
  // Where the reply is cut into pieces makes no difference.
  const auto pieces = qw::wire::stream_nats_jsz({.server = "a", .streams = {}});
  const auto cut = pieces->put(text.substr(0, size / 2)) ? pieces->read_all(text.substr(size / 2)) : whole;
  if (whole && (!cut || cut->consumers != whole->consumers)) std::abort();
  static_cast<void>(qw::wire::parse_nats_varz(text));
  static_cast<void>(qw::wire::parse_nats_connz(text));
  static_cast<void>(qw::wire::parse_nats_account_refusal(text));
  static_cast<void>(qw::wire::parse_nats_raftz(text));
  static_cast<void>(qw::wire::parse_nats_routez(text));
  static_cast<void>(qw::wire::parse_temporal_version(text));
  static_cast<void>(qw::wire::parse_temporal_queue(text));
  static_cast<void>(qw::wire::parse_temporal_workflows(text));
  static_cast<void>(qw::wire::parse_temporal_tasks(text));
  return 0;
}
