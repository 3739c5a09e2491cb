// Any text as the reply of a Consul server: no crash, and no server without a text.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/systems/consul/wire/consul_reply.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto self = qw::wire::parse_consul_self(text);
  if (self && !text.contains("raft")) std::abort();
  if (self && self->coordinate)
    static_cast<void>(qw::wire::estimate_round_trip(*self->coordinate, *self->coordinate));
  const auto servers = qw::wire::parse_consul_servers(text);
  if (servers && servers->size() > size) std::abort();
  static_cast<void>(qw::wire::stream_consul_gossip()->read_all(text));
  static_cast<void>(qw::wire::parse_consul_key(text));
  static_cast<void>(qw::wire::parse_consul_semaphore(text));
  static_cast<void>(qw::wire::parse_consul_session(text));
  static_cast<void>(qw::wire::parse_consul_new_session(text));
  return 0;
}
