// Finds the systems that are recognised by their program and listening port (ProbeKind::programs).
#include <fmt/format.h>

#include <algorithm>

#include <ranges>
#include <string>
#include <string_view>
#include <vector>
#include "daemon/app/commands/discover/finding.hpp"
#include "daemon/app/commands/discover/host_files.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::discover {
namespace {

/// The arguments of a server and the configuration files that they name, to be searched for known texts. They
/// may contain secrets, so they are never printed.
class Signs {
 public:
  Signs(const Process& process, HostFiles& files);
  /// `signs` are separated by '|'. Comments and quotes in files do not count.
  bool has_any(std::string_view signs) const;

 private:
  void add_file(const Process& process, const std::string& path, HostFiles& files);
  std::vector<std::string> lines_;
};

constexpr std::size_t kMaxArgumentsSearched = 200;

bool is_configuration_name(std::string_view path) {
  constexpr std::string_view kEndings[] = {".conf", ".cfg", ".hcl", ".json", ".yaml", ".yml"};
  return std::ranges::any_of(kEndings, [path](std::string_view ending) { return path.ends_with(ending); });
}

Signs::Signs(const Process& process, HostFiles& files) {
  for (const auto& argument : process.args | std::views::take(kMaxArgumentsSearched)) {
    lines_.push_back(argument);
    const auto path = argument.substr(argument.find('=') + 1);
    if (is_configuration_name(path)) {
      add_file(process, path, files);
    } else if (path.ends_with(".d")) {
      for (const auto& name : files.list(process, path)) {
        if (is_configuration_name(name)) add_file(process, fmt::format("{}/{}", path, name), files);
      }
    }
  }
}

void Signs::add_file(const Process& process, const std::string& path, HostFiles& files) {
  const auto text = files.read(process, path);
  if (!text) return;
  for (const auto line : split(*text, '\n')) {
    const auto setting = trim(line.substr(0, line.find('#')));
    if (setting.empty() || setting.starts_with("//")) continue;
    // YAML, HCL and JSON allow quotes around keys and values.
    std::erase_if(lines_.emplace_back(setting), [](char c) { return c == '"' || c == '\''; });
  }
}

bool Signs::has_any(std::string_view signs) const {
  return std::ranges::any_of(split(signs, '|'), [this](std::string_view sign) {
    return !sign.empty() &&
           std::ranges::any_of(lines_, [sign](const std::string& line) { return line.contains(sign); });
  });
}

bool is_server(const KnownProgram& known, const Process& process) {
  return (program_of(process) == known.program || process.comm == known.program) &&
         (known.listens_on == 0 || listens_on(process, known.listens_on)) &&
         (known.argument.empty() || std::ranges::count(process.args, known.argument) > 0);
}

struct Requirements {
  bool tls = false;
  bool login = false;
};

/// Returns the port to probe.
std::uint16_t read_requirements(const KnownProgram& known, const Process& process, HostFiles& files,
                                Requirements& into) {
  if (!known.tls_signs.empty() || !known.login_signs.empty()) {
    const Signs signs(process, files);
    into.tls = into.tls || signs.has_any(known.tls_signs);
    into.login = into.login || signs.has_any(known.login_signs);
  }
  if (known.tls_port == 0 || listens_on(process, known.probe_port) || !listens_on(process, known.tls_port))
    return known.probe_port;
  into.tls = true;
  return known.tls_port;
}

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

void find_program(std::string_view system, const KnownProgram& known, const HostView& view, HostFiles& files,
                  std::vector<Finding>& into) {
  Finding out{
      .system = std::string(known.alias.empty() ? system : known.alias),
      .name = std::string(known.program.contains('.') || !known.argument.empty() ? system : known.program)};
  Entry members{.key = "members"};
  Requirements required;

  for (const auto& process : view.processes) {
    if (!is_server(known, process)) continue;
    if (known.probe_port == 0) {
      if (out.notes.empty()) out.notes.push_back(describe(process) + ".");
      continue;
    }
    const auto choice = choose(process, read_requirements(known, process, files, required));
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
  add_requirements(required, out);
  into.push_back(std::move(out));
}

}  // namespace

std::vector<Finding> find_by_port(const HostView& view, HostFiles& files, const KnownPrograms& known) {
  std::vector<Finding> out;
  for (const auto& [system, programs] : known) {
    for (const auto& program : programs) find_program(system, program, view, files, out);
  }
  return out;
}

}  // namespace qw::discover
