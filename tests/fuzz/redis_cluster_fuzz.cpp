// Any text as CLUSTER INFO or NODES: no crash, and the master of a slot is in a shard.
#include <cstdint>
#include <cstdlib>

#include "probes/systems/redis/redis_slots.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(qw::wire::parse_cluster_info(text));
  const auto nodes = qw::wire::parse_cluster_nodes(text);
  if (!nodes) return 0;
  qw::probes::RedisSlots::Nodes by_id;
  for (const auto& node : *nodes) by_id[node.id] = node;
  qw::probes::RedisSlots slots;
  for (int poll = 0; poll < 2; ++poll) slots.learn(by_id, {});
  for (const auto& node : *nodes) slots.shard_of(node.id);
  const auto master = slots.master_of(qw::wire::slot_of(text));
  if (!master.empty() && slots.shard_of(master).empty()) std::abort();
  return 0;
}
