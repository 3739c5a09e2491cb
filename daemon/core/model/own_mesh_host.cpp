#include "daemon/core/model/own_mesh_host.hpp"

#include <algorithm>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {

std::string_view own_mesh_host(const Round& mesh) {
  const auto& facts = *mesh.facts;
  std::string_view own = facts.traits.own_host;
  // With `self`, this node may have no local address. It is then the one with a clock that got no packets.
  if (own.empty() && !facts.clocks.empty() &&
      std::ranges::count(facts.trains, facts.clocks.back().member, &PacketTrain::member) == 0)
    own = facts.clocks.back().member;
  return machine_of(mesh.tuning.get(), own);
}

}  // namespace qw
