#include "probes/known_programs.hpp"

#include "probes/probe.hpp"

namespace qw::probes {

std::map<std::string_view, std::span<const KnownProgram>> known_programs() {
  std::map<std::string_view, std::span<const KnownProgram>> out;
  for (const auto* kind : probe_kinds()) out.emplace(kind->system, kind->programs);
  return out;
}

}  // namespace qw::probes
