#include "daemon/app/commands/discover.hpp"

#include <fmt/format.h>

#include <ostream>

#include "daemon/app/commands/discover/finding.hpp"
#include "daemon/app/commands/discover/host_reader.hpp"
#include "daemon/app/commands/discover/write.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "probes/known_programs.hpp"

namespace qw {

int discover_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  const auto view = discover::read_host(flags.root);
  if (view.processes.empty()) {
    err << fmt::format("quorumwatch: no processes are visible in {}/proc\n",
                       flags.root == "/" ? "" : flags.root);
    return kBadUsage;
  }
  discover::HostFiles files(flags.root);
  out << discover::write(view, discover::find_all(view, files, probes::known_programs()));
  out.flush();
  return out ? 0 : 1;
}

}  // namespace qw
