#pragma once
#include <optional>
#include <set>
#include <string>
#include "probes/systems/nats/wire/nats_reply.hpp"

namespace qw::probes {

struct NatsSaid {
  std::string name;
  wire::NatsJetStream state;
  wire::NatsRafts rafts = {};  ///< none: the server is too old to report terms
  std::string prefix = {};     ///< "edge/" where the target has several domains

  /// "ORDERS", in another account than the global one "shop/ORDERS".
  std::string topic(const std::string& account, const std::string& stream) const {
    return prefix + (account == "$G" ? stream : account + "/" + stream);
  }
  bool leads(const std::optional<wire::NatsGroup>& group) const {
    return !state.meta || !group || group->leader == name;
  }
};

/// The configured members whose consumers are unknown in this round.
struct NatsMembers {
  std::set<std::string> unlisted;
  std::set<std::string> offline;  ///< names of servers that the meta leader does not hear from
};

}  // namespace qw::probes
