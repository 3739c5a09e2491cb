// Finds the systems that are recognised by their program and listening port (ProbeKind::programs).
#include <fmt/format.h>

#include <algorithm>

#include <string>
#include <string_view>
#include <vector>
#include "daemon/app/commands/discover/finding.hpp"
#include "daemon/app/commands/discover/server_settings.hpp"

namespace qw::discover {
namespace {

/// Where a system's configuration has the port to probe and the other members, as in ServerSettings.
struct SettingKeys {
  std::string_view system;
  std::string_view port = {};
  std::string_view peers = {};
  std::string_view server_signs = {};  ///< for a program that also runs as an agent
  std::string_view usual_paths = {};
  std::string_view token_signs = {};  ///< that clients need a token
};
constexpr SettingKeys kSettingKeys[] = {
    {.system = "cassandra",
     .port = "native_transport_port",
     .peers = "seeds",
     .usual_paths = "/etc/cassandra/cassandra.yaml|/etc/cassandra/conf/cassandra.yaml"},
    {.system = "cockroachdb", .port = "http-addr|http-port", .peers = "join"},
    {.system = "consul",
     .port = "http|http-port",
     .peers = "retry_join|retry-join",
     .server_signs = "bootstrap_expect|-bootstrap|server = true|server: true",
     .token_signs = "acl {|acl:|acl =|acl_"},
    {.system = "elasticsearch",
     .port = "http.port|Ehttp.port",
     .peers = "discovery.seed_hosts",
     .usual_paths = "/etc/elasticsearch/elasticsearch.yml|/etc/opensearch/opensearch.yml"},
    {.system = "mongodb", .port = "port"},
    {.system = "mysql",
     .port = "port",
     .peers = "wsrep_cluster_address|wsrep-cluster-address|group_replication_group_seeds|"
              "loose-group_replication_group_seeds|loose_group_replication_group_seeds",
     .usual_paths = "/etc/my.cnf|/etc/my.cnf.d|/etc/mysql/my.cnf|/etc/mysql/conf.d|"
                    "/etc/mysql/mariadb.conf.d|/etc/mysql/mysql.conf.d"},
    {.system = "nats", .port = "http_port|https_port|monitor_port|http|https|m", .peers = "routes"},
    {.system = "patroni", .port = "listen"},
    {.system = "rabbitmq",
     .port = "management.tcp.port",
     .usual_paths = "/etc/rabbitmq/rabbitmq.conf|/etc/rabbitmq/conf.d"},
    {.system = "vault", .port = "address", .peers = "leader_api_addr", .server_signs = "storage"},
};

SettingKeys setting_keys_of(std::string_view system) {
  const auto* const found = std::ranges::find(kSettingKeys, system, &SettingKeys::system);
  return found == std::end(kSettingKeys) ? SettingKeys{} : *found;
}

bool runs_program(const KnownProgram& known, const Process& process) {
  return (program_of(process) == known.program || process.comm == known.program) &&
         (known.argument.empty() || std::ranges::count(process.args, known.argument) > 0);
}

/// The entry for the port on which the process listens, or else the first one for its program.
const KnownProgram* best_entry(std::span<const KnownProgram> programs, const Process& process) {
  const KnownProgram* best = nullptr;
  for (const auto& known : programs) {
    if (runs_program(known, process) && (best == nullptr || listens_on(process, known.listens_on)))
      best = &known;
  }
  return best;
}

/// The port to probe, or nothing if the process is not a server.
std::optional<std::uint16_t> find_probe_port(const KnownProgram& known, const SettingKeys& keys,
                                             const Process& process, const ServerSettings& settings) {
  const bool is_usual = known.listens_on == 0 || listens_on(process, known.listens_on);
  const bool is_agent = !keys.server_signs.empty() && !settings.has_any(keys.server_signs);
  if (!is_usual && (keys.port.empty() || is_agent)) return std::nullopt;
  auto candidates = settings.ports(keys.port);
  candidates.insert(candidates.begin(), known.probe_port);
  candidates.push_back(known.tls_port);
  for (const auto port : candidates) {
    if (listens_on(process, port)) return port;
  }
  if (is_usual) return known.probe_port;

  // The port may be set in the environment, or in a file that cannot be read.
  if (known.listens_on != known.probe_port || process.listens.size() != 1 || process.listens.front().udp)
    return std::nullopt;
  return process.listens.front().port;
}

bool is_own_host(const std::string& host, const HostView& view, const Process& process) {
  return host == view.name || host.starts_with(view.name + ".") || view.name.starts_with(host + ".") ||
         std::ranges::count(process.addresses, host) > 0;
}

struct Requirements {
  bool tls = false;
  bool login = false;
};

void add_requirements(const Requirements& required, Finding& to) {
  if (required.tls) {
    to.entries.push_back(
        {.key = "tls",
         .notes = {"The server uses TLS. Set ca_file unless this host already trusts the CA, and "
                   "cert_file and key_file if the server requires a client certificate."},
         .is_mapping = true});
  }
  if (required.login) add_password("", to.system + ".password", "The server requires", to);
}

void find_program(std::string_view system, std::span<const KnownProgram> programs, const KnownProgram& known,
                  const HostView& view, HostFiles& files, std::vector<Finding>& into) {
  Finding out{
      .system = std::string(known.alias.empty() ? system : known.alias),
      .name = std::string(known.program.contains('.') || !known.argument.empty() ? system : known.program)};
  Entry members{.key = "members"};
  Requirements required;
  std::vector<Item> peers;
  const auto keys = setting_keys_of(out.system);

  for (const auto& process : view.processes) {
    if (best_entry(programs, process) != &known) continue;
    if (known.probe_port == 0) {
      if (out.notes.empty()) out.notes.push_back(describe(process) + ".");
      continue;
    }
    // Worker processes would use up the limit on files.
    if (known.listens_on != 0 && process.listens.empty()) continue;
    const auto settings = ServerSettings(process, files, keys.usual_paths);
    const auto port = find_probe_port(known, keys, process, settings);
    if (!port) continue;
    required.tls = required.tls || *port == known.tls_port || settings.has_any(known.tls_signs);
    required.login = required.login || settings.has_any(known.login_signs);
    out.needs_credentials = out.needs_credentials || !known.complete || settings.has_any(keys.token_signs);

    const auto choice = choose(process, *port);
    const auto who = describe(process);
    auto hosts = settings.hosts(keys.peers);
    const bool is_local_only = choice.place.port == 0 || is_loopback(choice.place.host);
    // The other servers probably listen only on loopback too, and a complete target must work as printed.
    if (is_local_only && known.complete) hosts.clear();
    std::erase_if(hosts, [&](const std::string& host) {
      return is_loopback(host) || is_wildcard(host) || (!is_local_only && is_own_host(host, view, process));
    });
    // The settings have only the ports that the members use among themselves.
    for (const auto& host : hosts)
      add_item(peers, announced(print({host, *port}), "named in the server's settings; check the port"));

    if (choice.place.port == 0 || (is_local_only && !hosts.empty())) {
      out.notes.push_back(fmt::format("{}: {}.", who, choice.note));
    } else {
      add_item(members.list, {print(choice.place), choice.note.empty() ? who : who + "; " + choice.note});
    }
  }
  for (auto& peer : peers) add_item(members.list, std::move(peer));

  if (members.list.empty() && out.notes.empty()) return;
  out.notes.emplace_back(known.advice);
  out.usable = known.complete && (known.probe_port == 0 || !members.list.empty());
  if (known.probe_port != 0) out.entries.push_back(std::move(members));
  add_requirements(required, out);
  into.push_back(std::move(out));
}

}  // namespace

std::vector<Finding> find_by_port(const HostView& view, HostFiles& files, const KnownPrograms& known) {
  std::vector<Finding> out;
  for (const auto& [system, programs] : known) {
    for (const auto& program : programs) find_program(system, programs, program, view, files, out);
  }
  return out;
}

}  // namespace qw::discover
