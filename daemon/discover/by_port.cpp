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
  std::uint16_t mark;  ///< a server listens there, and other processes of the program do not
  std::uint16_t port;  ///< it is asked there
  bool complete;       ///< false: the target needs keys that only its user knows
  std::string_view advice;
};
constexpr KnownProgram kPrograms[] = {
    {"consul", "consul", 8300, 8500, true,
     "Add the servers on other hosts: `consul operator raft list-peers` names them."},
    {"kubernetes", "kube-apiserver", 6443, 6443, false,
     "It needs `tls`, `token_file` and `leases`: `quorumwatch probes kubernetes` has them."},
    {"application", "vault", 8200, 8200, false,
     "It needs the other nodes, `path` and `leader`: `quorumwatch probes application` has the recipe."},
};

void find_program(const KnownProgram& known, const HostView& view, std::vector<Finding>& into) {
  Finding out{.system = std::string(known.system), .name = std::string(known.program)};
  Entry members{.key = "members"};
  for (const auto& process : view.processes) {
    if (program_of(process) != known.program || !listens_on(process, known.mark)) continue;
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
  out.usable = known.complete && !members.list.empty();
  out.entries.push_back(std::move(members));
  into.push_back(std::move(out));
}

}  // namespace

std::vector<Finding> find_by_port(const HostView& view, HostFiles& /*files*/) {
  std::vector<Finding> out;
  for (const auto& known : kPrograms) find_program(known, view, out);
  return out;
}

}  // namespace qw::discover
