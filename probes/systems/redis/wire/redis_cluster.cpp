#include "probes/systems/redis/wire/redis_cluster.hpp"

#include <algorithm>
#include <boost/crc.hpp>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

// Redis is made for 1,000 nodes.
constexpr std::size_t kMaxNodes = 2048;
enum NodeColumn : std::size_t {
  kId,
  kAddress,
  kFlags,
  kMasterId,
  kPingSent,
  kPongReceived,
  kConfigEpoch,
  kLinkState,
  kFirstSlots
};

/// "10.0.0.1:6379@16379,name"
void read_node_address(std::string_view text, RedisClusterNode& node) {
  const auto address = text.substr(0, text.find_first_of("@,"));
  const auto colon = address.rfind(':');
  const auto port = parse_uint64(address.substr(colon + 1)).value_or(0);
  if (colon == std::string_view::npos || port == 0 || port > UINT16_MAX) return;
  const auto parts = split(text, ',');
  node.ip = sanitize(address.substr(0, colon), 255);
  node.host = parts.size() > 1 && !parts[1].empty() ? sanitize(parts[1], 255) : node.ip;
  node.port = static_cast<std::uint16_t>(port);
}

/// "0-5460" or "5461", each beyond the one before; false where it is neither.
bool add_slots(std::string_view text, RedisClusterNode& node) {
  if (text.starts_with('[')) return true;  // it is on its way to another node, and still listed where it was
  const auto dash = text.find('-');
  const auto first = parse_uint64(text.substr(0, dash));
  const auto last = dash == std::string_view::npos ? first : parse_uint64(text.substr(dash + 1));
  if (!first || !last || *first > *last || *last >= kRedisSlots) return false;
  if (!node.slots.empty() && node.slots.back().last >= *first) return false;
  node.slots.push_back({static_cast<std::uint16_t>(*first), static_cast<std::uint16_t>(*last)});
  return true;
}

}  // namespace

std::uint16_t slot_of(std::string_view key) {
  const auto open = key.find('{');
  const auto close = key.find('}', open);
  if (close != std::string_view::npos && close > open + 1) key = key.substr(open + 1, close - open - 1);
  boost::crc_xmodem_t sum;
  sum.process_bytes(key.data(), key.size());
  return sum.checksum() % kRedisSlots;
}

Result<RedisClusterInfo> parse_cluster_info(std::string_view text) {
  const auto number = [text](std::string_view name) -> std::optional<std::uint64_t> {
    const auto at = text.find(name);
    if (at == std::string_view::npos) return std::nullopt;
    const auto rest = text.substr(at + name.size());
    return parse_uint64(rest.substr(0, rest.find_first_of("\r\n")));
  };
  const auto slots = number("cluster_slots_ok:");
  if (!slots || *slots > kRedisSlots)
    return fail(ErrorKind::protocol, "CLUSTER INFO: expected cluster_slots_ok");
  return RedisClusterInfo{.serves = text.contains("cluster_state:ok"),
                          .slots_ok = *slots,
                          .known_nodes = number("cluster_known_nodes:").value_or(0),
                          .masters = number("cluster_size:").value_or(0),
                          .current_epoch = number("cluster_current_epoch:").value_or(0),
                          .my_epoch = number("cluster_my_epoch:").value_or(0)};
}

Result<std::vector<RedisClusterNode>> parse_cluster_nodes(std::string_view text) {
  if (std::cmp_greater(std::ranges::count(text, '\n'), kMaxNodes))
    return fail(ErrorKind::too_large, "CLUSTER NODES: more than 2,048 nodes");
  std::vector<RedisClusterNode> out;
  for (const auto line : split(trim(text), '\n')) {
    const auto words = split(trim(line), ' ');
    const auto epoch = words.size() < kFirstSlots ? std::nullopt : parse_uint64(words[kConfigEpoch]);
    if (!epoch) return fail(ErrorKind::protocol, "CLUSTER NODES: expected a node and its epoch in each line");
    const auto flags = split(words[kFlags], ',');
    const auto flagged = [&flags](std::string_view flag) {
      return std::ranges::find(flags, flag) != flags.end();
    };
    if (flagged("handshake")) continue;
    auto& node = out.emplace_back();
    node.id = sanitize(words[kId], 64);
    if (!flagged("noaddr")) read_node_address(words[kAddress], node);
    node.myself = flagged("myself");
    node.failed = flagged("fail");
    node.no_failover = flagged("nofailover");
    node.replica = !flagged("master");
    if (node.replica) node.master = sanitize(words[kMasterId], 64);
    node.epoch = *epoch;
    for (std::size_t i = kFirstSlots; i < words.size(); ++i) {
      if (!add_slots(words[i], node))
        return fail(ErrorKind::protocol, "CLUSTER NODES: expected slots in ascending order");
    }
  }
  if (std::ranges::count_if(out, &RedisClusterNode::myself) != 1)
    return fail(ErrorKind::protocol, "CLUSTER NODES: expected one node that is 'myself'");
  return out;
}

}  // namespace qw::wire
