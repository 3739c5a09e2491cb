#pragma once
#include <optional>
#include <set>
#include <string>
#include "daemon/core/base/name_filter.hpp"
#include "daemon/core/model/risk_facts.hpp"
#include "probes/systems/nats/wire/nats_reply.hpp"

namespace qw::probes {

/// What one server reports.
struct NatsState {
  std::string name;
  wire::NatsJetStream jetstream;
  wire::NatsRafts rafts = {};   ///< none: the server is too old to report terms
  std::string prefix = {};      ///< "edge/" where the target has several domains
  bool with_consumers = false;  ///< `jetstream` includes them
  /// The ID of the only account with monitored streams, if there is just one.
  std::string only_account = {};
  std::uint64_t to_list = 0;                                    ///< consumers in that account, or else in all
  std::optional<wire::NatsStream> check_stream = std::nullopt;  ///< narrow() moves it here
  std::vector<Requirement> requirements = {};  ///< of the streams and consumers that it leads
  std::set<std::string> followed = {};         ///< the leaders of its other groups; "" if a group has none

  /// "ORDERS", in another account than the global one "shop/ORDERS".
  std::string topic(const std::string& account, const std::string& stream) const {
    return prefix + (account == "$G" ? stream : account + "/" + stream);
  }
  bool leads(const std::optional<wire::NatsGroup>& group) const {
    return !jetstream.meta || !group || group->leader == name;
  }
  bool leads(const wire::NatsConsumer& consumer) const {
    return !jetstream.meta || !consumer.leader || *consumer.leader == name;
  }
  /// The majority of a group that this server leads, by server name. `size` includes peers that it omits.
  Requirement quorum_of(const wire::NatsGroup& group, unsigned size, std::string scope,
                        std::string_view subject) const;
  /// Fills `requirements` and `followed` from the consumers, and optionally from the streams.
  void find_requirements(bool with_streams);
  /// Removes the streams that `filter` excludes, and this server from its own lists of peers.
  void narrow(const NameFilter& filter);
};

/// The configured members whose consumers are unknown in this round.
struct NatsMembers {
  std::set<std::string> unlisted;
  std::set<std::string> offline;  ///< names of servers that the meta leader cannot reach
};

}  // namespace qw::probes
