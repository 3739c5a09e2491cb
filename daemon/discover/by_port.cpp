// Finds the systems that are recognised by their program and listening port (ProbeKind::programs).
#include <fmt/format.h>

#include <algorithm>

#include "daemon/discover/finding.hpp"

namespace qw::discover {
namespace {

bool is_server(const KnownProgram& known, const Process& process) {
  return (program_of(process) == known.program || process.comm == known.program) &&
         (known.listens_on == 0 || listens_on(process, known.listens_on)) &&
         (known.argument.empty() || std::ranges::count(process.args, known.argument) > 0);
}

void find_program(std::string_view system, const KnownProgram& known, const HostView& view,
                  std::vector<Finding>& into) {
  Finding out{
      .system = std::string(system),
      .name = std::string(known.program.contains('.') || !known.argument.empty() ? system : known.program)};
  Entry members{.key = "members"};
  for (const auto& process : view.processes) {
    if (!is_server(known, process)) continue;
    if (known.probe_port == 0) {
      if (out.notes.empty()) out.notes.push_back(describe(process) + ".");
      continue;
    }
    const auto choice = choose(process, known.probe_port);
    const auto who = describe(process);
    if (choice.place.port == 0) {
      out.notes.push_back(fmt::format("{}: {}.", who, choice.note));
    } else {
      add_item(members.list, {print(choice.place), choice.note.empty() ? who : who + "; " + choice.note});
    }
  }
  if (members.list.empty() && out.notes.empty()) return;
  out.notes.emplace_back(known.advice);
  out.usable = known.complete && (known.probe_port == 0 || !members.list.empty());
  if (known.probe_port != 0) out.entries.push_back(std::move(members));
  into.push_back(std::move(out));
}

}  // namespace

std::vector<Finding> find_by_port(const HostView& view, const KnownPrograms& known) {
  std::vector<Finding> out;
  for (const auto& [system, programs] : known) {
    for (const auto& program : programs) find_program(system, program, view, out);
  }
  return out;
}

}  // namespace qw::discover
