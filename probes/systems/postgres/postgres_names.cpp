#include "probes/systems/postgres/postgres_names.hpp"

#include <algorithm>

namespace qw::probes {

PostgresNames::PostgresNames(const std::vector<net::HostPort>& members) {
  for (const auto& member : members) known_.push_back({member.print(), member, {}, {}});
}

void PostgresNames::learn(std::string_view member, std::string_view peer) {
  const auto found = std::ranges::find(known_, member, &Known::name);
  if (found != known_.end() && !peer.empty()) found->peer = peer;
}

void PostgresNames::learn_receiver(std::string_view member, std::string_view address) {
  const auto found = std::ranges::find(known_, member, &Known::name);
  if (found != known_.end()) found->receives_at = address;
}

std::optional<std::string> PostgresNames::sender(std::string_view host, std::uint16_t port) const {
  for (const Known& known : known_) {
    const bool is_there = known.configured.host == host || known.peer == host;
    if (is_there && known.configured.port == port) return known.name;
  }
  return std::nullopt;
}

bool PostgresNames::is_at(std::string_view member, std::string_view address) const {
  const auto known = std::ranges::find(known_, member, &Known::name);
  if (known == known_.end() || address.empty()) return false;
  return known->peer == address || known->configured.host == address || known->receives_at == address;
}

}  // namespace qw::probes
