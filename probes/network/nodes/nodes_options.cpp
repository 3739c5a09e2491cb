#include "probes/network/nodes/nodes_options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "daemon/core/base/text.hpp"
#include "daemon/core/base/typed_text.hpp"
#include "daemon/core/model/mesh_hosts.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/network/nodes/wire/stamp.hpp"

namespace qw::probes {
namespace {

constexpr std::array<std::string_view, 3> kMethods{"stamp", "icmp", "tcp"};
constexpr std::size_t kMostMembers = 1024;
constexpr std::uint64_t kMostSourcePorts = 64;
constexpr std::uint64_t kMostPort = 65'535;

/// As in the file; the initialisers are the defaults.
struct Written {
  std::vector<std::string> members;
  bool finds_members = false;  ///< there may be none yet
  std::map<std::string, std::string> zones;
  std::string self;
  std::vector<std::string> methods = {"stamp", "icmp"};
  std::uint64_t port = wire::kStampPort;
  std::optional<std::uint64_t> packets;
  Nanoseconds spacing = NodesPace().spacing;
  std::uint64_t source_ports = NodesPace().source_ports;
  std::optional<std::uint64_t> tcp_port;
  bool tcp_reset = false;
  bool peer_observations = true;
  std::uint64_t full_mesh_up_to = MeshOptions().full_up_to;
  std::uint64_t degree = MeshOptions().degree;
  std::string clock_profile = NodesOptions().clock_profile;
};

/// As written, since that is how `zones` and `self` name a member.
Result<std::string> canonical(const std::string& text) {
  const auto entry = PeerEntry::parse(text);
  if (!entry) return std::unexpected(entry.error());
  return text;
}

void declare(config::Fields& fields, Written& written) {
  written.finds_members = fields.addresses(
      "members", &written.members, {.canonical = canonical},
      "All nodes. Each entry is an address, a DNS name (all its addresses are used) or a service name with "
      "SRV records (_stamp._udp.nodes.example). Use the same list on every node. `from_targets` in place of "
      "the list means the hosts of the other targets.");
  fields.optional("zones", &written.zones,
                  "Zone (rack, availability zone, region) of each member, so that a sparse mesh covers every "
                  "pair of zones. The status page shows a large mesh by zone.");
  fields.optional("self", &written.self,
                  "The member that is this node. Defaults to the member that has a local address.");
  fields.optional(
      "methods", &written.methods,
      "Probe methods in order of preference: stamp (needs a reflector on the peer; uses kernel timestamps at "
      "both ends), icmp, tcp (handshake on `tcp_port`). The first method that a peer responds to is used.");
  fields.optional("port", &written.port,
                  "UDP port of the reflectors, for members that do not specify a port.");
  fields.optional(
      "packets", &written.packets,
      "Fixed number of STAMP packets per address per probe round. icmp sends 50% of this number and tcp "
      "sends 2%. By default, the number adapts: 8 to 20 on a healthy path, and up to 250 after a loss, while "
      "icmp sends one echo per round.");
  fields.optional(
      "spacing", &written.spacing,
      "Time between packets to the same address. Reduced if the packets would not fit in a probe round.");
  fields.optional("source_ports", &written.source_ports,
                  "Number of source ports that stamp rotates through, to measure several equal-cost paths. "
                  "Unless this is 1, every third probe round also uses a new port.");
  fields.optional("tcp_port", &written.tcp_port,
                  "TCP port that is open on every member. Required for the tcp method.");
  fields.optional(
      "tcp_reset", &written.tcp_reset,
      "Close connections with a TCP reset. This avoids TIME_WAIT, but some servers treat it as an error.");
  fields.optional("full_mesh_up_to", &written.full_mesh_up_to,
                  "Maximum number of peers for a full mesh, in which every node probes every other node.");
  fields.optional("degree", &written.degree,
                  "Number of peers that each node probes if there are more than `full_mesh_up_to`.");
  fields.optional("peer_observations", &written.peer_observations,
                  "Fetch what the daemons on the probed peers observe, to locate faults between other hosts. "
                  "Uses the port, TLS settings and login of `placement`.");
  clock_profile_field(fields, written.clock_profile);
}

void check_numbers(config::Fields& fields, const Written& written) {
  fields.check("port", written.port >= 1 && written.port <= kMostPort, "must be between 1 and 65535");
  fields.check("packets", !written.packets || (*written.packets >= 1 && *written.packets <= kMostPackets),
               fmt::format("must be between 1 and {}", kMostPackets));
  fields.check("spacing",
               written.spacing >= std::chrono::milliseconds(1) && written.spacing <= std::chrono::seconds(1),
               "must be between 1ms and 1s");
  fields.check("source_ports", written.source_ports >= 1 && written.source_ports <= kMostSourcePorts,
               fmt::format("must be between 1 and {}", kMostSourcePorts));
  fields.check("tcp_port", !written.tcp_port || (*written.tcp_port >= 1 && *written.tcp_port <= kMostPort),
               "must be between 1 and 65535");
  fields.check("full_mesh_up_to", written.full_mesh_up_to >= 1 && written.full_mesh_up_to <= kMostMembers,
               fmt::format("must be between 1 and {}", kMostMembers));
  fields.check("degree", written.degree >= 1 && written.degree <= kMostMembers,
               fmt::format("must be between 1 and {}", kMostMembers));
}

void check_methods(config::Fields& fields, const Written& written) {
  std::set<std::string_view> seen;
  fields.check("methods", !written.methods.empty(), "needs at least one method");
  for (const auto& method : written.methods) {
    const bool known = std::ranges::find(kMethods, method) != kMethods.end();
    fields.check(
        "methods", known,
        fmt::format("unknown method '{}'; known: {}", sanitize(method, 40), fmt::join(kMethods, ", ")));
    fields.check("methods", seen.insert(method).second, fmt::format("{} is listed twice", method));
  }
  fields.check("methods", !seen.contains("tcp") || written.tcp_port, "the tcp method requires tcp_port");
}

std::vector<PeerEntry> read_entries(config::Fields& fields, const Written& written) {
  std::vector<PeerEntry> entries;
  std::set<std::string_view> seen;
  fields.check("members", written.finds_members || !written.members.empty(), "needs at least one address");
  fields.check("members", written.members.size() <= kMaxMeshNodes,
               fmt::format("has more than {} addresses", kMaxMeshNodes));
  for (const auto& text : written.members) {
    auto entry = PeerEntry::parse(text);
    fields.check("members", entry.has_value(),
                 entry ? "" : fmt::format("{}: {}", quote_typed(text), entry.error().message()));
    const bool is_new = seen.insert(text).second;
    fields.check("members", is_new, fmt::format("{} is listed twice", sanitize(text)));
    if (!entry || !is_new) continue;
    const auto zone = written.zones.find(text);
    if (zone != written.zones.end()) entry->zone = zone->second;
    entries.push_back(std::move(*entry));
  }
  for (const auto& [member, zone] : written.zones) {
    fields.check("zones", written.finds_members || seen.contains(member),
                 fmt::format("'{}' is not listed in 'members'", sanitize(member)));
  }
  return entries;
}

}  // namespace

NodesOptions read_nodes_options(config::Fields& fields) {
  Written written;
  declare(fields, written);
  check_numbers(fields, written);
  check_methods(fields, written);
  NodesOptions options;
  options.from_targets = !written.finds_members && std::erase(written.members, kFromTargets) > 0;
  written.finds_members = written.finds_members || options.from_targets;
  options.members = read_entries(fields, written);
  options.zones = written.zones;
  options.methods = written.methods;
  options.self = written.self;
  options.port = static_cast<std::uint16_t>(written.port);
  options.pace = {.packets = static_cast<std::uint32_t>(written.packets.value_or(NodesPace().packets)),
                  .spacing = written.spacing,
                  .source_ports = static_cast<std::uint32_t>(written.source_ports),
                  .is_adaptive = !written.packets};
  if (written.tcp_port) options.tcp_port = static_cast<std::uint16_t>(*written.tcp_port);
  options.tcp_reset = written.tcp_reset;
  options.peer_observations = written.peer_observations;
  options.mesh = {.full_up_to = written.full_mesh_up_to, .degree = written.degree};
  options.clock_profile = written.clock_profile;
  return options;
}

}  // namespace qw::probes
