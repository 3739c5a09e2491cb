// Systems that are known by their program and the port that it listens on: one row each. Their files are not
// read.
#include <fmt/format.h>

#include <algorithm>

#include "daemon/discover/finding.hpp"

namespace qw::discover {
namespace {

struct KnownProgram {
  std::string_view system;
  std::string_view program;
  std::uint16_t mark;  ///< a server listens there, and other processes of the program do not; 0: any process
  std::uint16_t port;  ///< it is asked there; 0: on this host, or only its user knows where
  bool complete;       ///< false: the target needs keys that only its user knows
  std::string_view advice;
  std::string_view word = {};  ///< among its arguments, where the program runs others too
};
constexpr std::string_view kNeedsNames = "It needs `names`: those that a fail-over moves.";
constexpr std::string_view kNeedsServerName = "Add `server_name` where it serves several certificates.";

constexpr KnownProgram kPrograms[] = {
    {"consul", "consul", 8300, 8500, true,
     "Add the servers on other hosts: `consul operator raft list-peers` names them."},
    {"kubernetes", "kube-apiserver", 6443, 6443, false,
     "It needs `tls`, `token_file` and `leases`: `quorumwatch probes kubernetes` has them."},
    {"application", "vault", 8200, 8200, false,
     "It needs the other nodes, `path` and `leader`: `quorumwatch probes application` has the recipe."},
    {"rabbitmq", "beam.smp", 25672, 15672, false,
     "It needs the plugin rabbitmq_management, the other nodes and a user: `quorumwatch probes rabbitmq`."},
    {"nats", "nats-server", 4222, 8222, true,
     "Add the servers on other hosts. Each needs `http_port: 8222`."},
    {"temporal", "temporal-server", 7233, 7243, false,
     "It needs `task_queues`: `quorumwatch probes temporal`."},
    {"temporal", "temporal", 7233, 7243, false, "It needs `task_queues`: `quorumwatch probes temporal`."},
    {"mysql", "mysqld", 3306, 3306, false,
     "It needs the other servers and a user: `quorumwatch probes mysql`."},
    {"mysql", "mariadbd", 3306, 3306, false,
     "It needs the other servers and a user: `quorumwatch probes mysql`."},
    {"cassandra", "java", 0, 9042, true,
     "Add the nodes on other hosts, which `nodetool status` names, and a role where they ask for a login.",
     "org.apache.cassandra.service.CassandraDaemon"},
    {"cockroachdb", "cockroach", 26257, 8080, true,
     "Add the nodes on other hosts, which `cockroach node status` names, and `tls` unless they run "
     "--insecure."},
    {"pacemaker", "pacemakerd", 0, 0, true,
     "The daemon needs the group haclient, and the other nodes as `peers`: `quorumwatch probes pacemaker`."},
    {"multipath", "multipathd", 0, 0, true, "It needs no permission."},
    {"haproxy", "haproxy", 0, 0, false,
     "It needs `members`: the URL of its `stats uri`, or the path of its `stats socket`."},
    {"dns", "coredns", 53, 53, false, kNeedsNames},
    {"dns", "dnsmasq", 53, 53, false, kNeedsNames},
    {"dns", "named", 53, 53, false, kNeedsNames},
    {"dns", "unbound", 53, 53, false, kNeedsNames},
    {"certificates", "haproxy", 443, 443, true, kNeedsServerName},
    {"certificates", "nginx", 443, 443, true, kNeedsServerName},
};

bool is_server(const KnownProgram& known, const Process& process) {
  return (program_of(process) == known.program || process.comm == known.program) &&
         (known.mark == 0 || listens_on(process, known.mark)) &&
         (known.word.empty() || std::ranges::count(process.args, known.word) > 0);
}

void find_program(const KnownProgram& known, const HostView& view, std::vector<Finding>& into) {
  Finding out{
      .system = std::string(known.system),
      .name = std::string(known.program.contains('.') || !known.word.empty() ? known.system : known.program)};
  Entry members{.key = "members"};
  for (const auto& process : view.processes) {
    if (!is_server(known, process)) continue;
    if (known.port == 0) {
      if (out.notes.empty()) out.notes.push_back(describe(process) + ".");
      continue;
    }
    const auto choice = choose(process, known.port);
    const auto who = describe(process);
    if (choice.place.port == 0) {
      out.notes.push_back(fmt::format("{}: {}.", who, choice.note));
    } else {
      add_item(members.list, {print(choice.place), choice.note.empty() ? who : who + "; " + choice.note});
    }
  }
  if (members.list.empty() && out.notes.empty()) return;
  out.notes.emplace_back(known.advice);
  out.usable = known.complete && (known.port == 0 || !members.list.empty());
  if (known.port != 0) out.entries.push_back(std::move(members));
  into.push_back(std::move(out));
}

}  // namespace

std::vector<Finding> find_by_port(const HostView& view, HostFiles& /*files*/) {
  std::vector<Finding> out;
  for (const auto& known : kPrograms) find_program(known, view, out);
  return out;
}

}  // namespace qw::discover
