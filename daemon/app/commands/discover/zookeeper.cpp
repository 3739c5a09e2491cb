// ZooKeeper: reads the file that the command line names, and groups members by its list of servers.
#include <fmt/format.h>

#include <algorithm>

#include "daemon/app/commands/discover/finding.hpp"
#include "daemon/app/commands/discover/groups.hpp"
#include "daemon/app/commands/discover/settings.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::discover {
namespace {

constexpr std::string_view kMain = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
constexpr std::string_view kPlainPort = "clientPort";
constexpr std::string_view kTlsPort = "secureClientPort";

/// "server.1=10.0.0.1:2888:3888:participant;2181".
struct Peer {
  std::string name;  ///< "server.1"
  Place election;    ///< where the others reach it
  std::string client;
};

struct Server {
  const Process* process = nullptr;
  Settings settings;
  std::vector<Peer> peers;
  std::vector<std::string> notes;
  std::string name = {};  ///< as in Peer; empty if myid cannot be read
};

std::string value_of(const Settings& settings, std::string_view name) {
  const auto found = settings.find(std::string(name));
  return found == settings.end() ? "" : found->second;
}

std::vector<Peer> peers_of(const Settings& settings) {
  std::vector<Peer> out;
  for (const auto& [name, value] : settings) {
    if (!name.starts_with("server.")) continue;
    // An address in brackets has colons of its own.
    const auto bracket = value.find(']');
    const auto host_end = value.find(':', bracket == std::string::npos ? 0 : bracket);
    if (host_end == std::string::npos) continue;
    const auto ports = split(std::string_view(value).substr(0, value.find_first_of(";|")), ':');
    const auto host = value.substr(0, host_end);
    const auto after_host = static_cast<std::size_t>(std::ranges::count(host, ':')) + 1;
    // All listen on the second port, and the leader alone on the first.
    if (ports.size() < after_host + 2) continue;
    const auto election = read_place(host + ":" + std::string(ports[after_host + 1]));
    if (!election) continue;
    const auto semicolon = value.find(';');
    auto client = semicolon == std::string::npos ? "" : value.substr(semicolon + 1);
    if (const auto port = read_port(client)) client = print({.host = election->host, .port = *port});
    if (const auto place = read_place(client); place && is_wildcard(place->host))
      client = print({.host = election->host, .port = place->port});
    out.push_back({.name = name, .election = *election, .client = std::move(client)});
  }
  return out;
}

Server read_server(const Process& process, const std::string& path, HostFiles& files) {
  Server out{.process = &process, .settings = {}, .peers = {}, .notes = {}};
  const auto text = files.read(process, path);
  if (!text) {
    out.notes.push_back(could_not(path, text.error()));
    return out;
  }
  out.settings = read_properties(*text);
  if (const auto dynamic = value_of(out.settings, "dynamicConfigFile"); !dynamic.empty()) {
    if (const auto more = files.read(process, dynamic)) out.settings.merge(read_properties(*more));
  }
  if (const auto id = files.read(process, value_of(out.settings, "dataDir") + "/myid"))
    out.name = fmt::format("server.{}", trim(*id));
  out.peers = peers_of(out.settings);
  return out;
}

/// The servers on other hosts. Only newer files contain their client addresses.
void add_others(const std::vector<const Server*>& servers, Entry& members, Finding& to) {
  const auto local = members.list.empty() ? std::nullopt : read_place(members.list.front().text);
  for (const auto* server : servers) {
    const auto is_here = [&](const Peer& peer) {
      const auto key = key_of(*server->process, peer.election);
      return is_wildcard(peer.election.host) || std::ranges::any_of(servers, [&](const Server* other) {
               return other->name == peer.name ||
                      std::ranges::count(keys_of(*other->process, peer.election.port), key) > 0;
             });
    };
    // If its own entry is unknown, the local server would be listed twice.
    const bool may_guess = local && !is_loopback(local->host) && std::ranges::any_of(server->peers, is_here);
    for (const auto& peer : server->peers) {
      if (is_here(peer)) continue;
      const auto note =
          fmt::format("Not on this host: {} at {}. Add its client address.", peer.name, peer.election.host);
      if (!peer.client.empty()) {
        add_item(members.list, announced(peer.client, peer.name));
      } else if (may_guess && !is_loopback(peer.election.host)) {
        add_item(members.list,
                 announced(print({peer.election.host, local->port}), peer.name + "; check the port"));
      } else if (std::ranges::find(to.notes, note) == to.notes.end()) {
        to.notes.push_back(note);
      }
    }
  }
}

Entry tls_of(const Server& server, HostFiles& files) {
  constexpr std::string_view kStore = "ssl.trustStore.location";
  auto store = value_of(server.settings, kStore);
  // Java's own stores cannot be used as ca_file.
  if (!store.ends_with(".pem") && value_of(server.settings, "ssl.trustStore.type") != "PEM") store.clear();
  auto out = tls_entry(files, *server.process, store, std::string(kStore));
  const auto client_auth = value_of(server.settings, "ssl.clientAuth");
  if (client_auth != "none" && client_auth != "want")
    out.notes.emplace_back("The server requires a client certificate. Add cert_file and key_file.");
  return out;
}

Finding make(const std::vector<const Server*>& servers, HostFiles& files) {
  Finding out{.system = "zookeeper", .name = "zookeeper"};
  Entry members{.key = "members"};
  const Server* with_tls = nullptr;
  for (const auto* server : servers) {
    const auto who = describe(*server->process);
    for (const auto& note : server->notes) out.notes.push_back(fmt::format("{}: {}.", who, note));
    const auto plain = read_port(value_of(server->settings, kPlainPort));
    const auto secure = read_port(value_of(server->settings, kTlsPort));
    if (!plain && !secure) continue;
    const auto choice = choose(*server->process, plain.value_or(secure.value_or(0)),
                               value_of(server->settings, "clientPortAddress"));
    if (choice.place.port == 0) {
      out.notes.push_back(fmt::format("{}: {}.", who, choice.note));
      continue;
    }
    if (!plain) with_tls = server;
    add_item(members.list, {print(choice.place), choice.note.empty() ? who : who + "; " + choice.note});
  }
  add_others(servers, members, out);
  out.usable = !members.list.empty();
  out.entries.push_back(std::move(members));
  const auto& settings = servers.front()->settings;
  const auto timeout = parse_uint64(value_of(settings, "tickTime")).value_or(0) *
                       parse_uint64(value_of(settings, "syncLimit")).value_or(0);
  if (!servers.front()->peers.empty() && timeout > 0 && timeout <= 3'600'000)
    out.entries.push_back({.key = "election_timeout", .text = fmt::format("{}ms", timeout)});
  if (with_tls) out.entries.push_back(tls_of(*with_tls, files));
  return out;
}

}  // namespace

std::vector<Finding> find_zookeeper(const HostView& view, HostFiles& files) {
  std::vector<Server> servers;
  std::vector<std::vector<std::string>> keys;
  for (const auto& process : view.processes) {
    const auto main = std::ranges::find(process.args, kMain);
    if (main == process.args.end() || main + 1 == process.args.end()) continue;
    servers.push_back(read_server(process, *(main + 1), files));
    auto& own = keys.emplace_back();
    for (const auto& peer : servers.back().peers) own.push_back(key_of(process, peer.election));
  }
  std::vector<Finding> out;
  for (const auto& members : group(servers, keys)) out.push_back(make(members, files));
  return out;
}

}  // namespace qw::discover
