#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "probes/common/members/same_server.hpp"

namespace qw::probes {

/// What the configured members are called by others. Redis nodes and Sentinels speak of each other by
/// address, and not always by the address under which we know them (NAT, announced names). Members that are
/// one server have one name, that of the first.
class RedisNames {
 public:
  /// `found`: nobody wrote them down.
  explicit RedisNames(const std::vector<std::string>& members, bool found = false,
                      const ProbeMemory& memory = {});

  /// The member was reached at this address and said that this is its run id; empty: not known.
  void learn(std::string_view member, std::string_view peer, std::string_view run_id);
  /// A leader lists its replicas at `addresses`, and `followers` are the members that are linked to it. Where
  /// there are enough of them, addresses that are nobody's are theirs. `complete`: there are no other
  /// followers.
  void learn_replicas(std::vector<std::string> addresses, std::set<std::string> followers, bool complete);
  /// Replicas that are linked to this address have this leader's history.
  void learn_leader(std::string_view host, std::uint16_t port, std::string leader);

  /// The member that is meant by an address or, where no member has that address, by a run id; "ip:port" when
  /// none is. Empty: it is one of the members, and nobody says which.
  std::string name_of(std::string_view host, std::uint16_t port, std::string_view run_id = {}) const;
  /// The same of an address at which a leader is said to be; never empty.
  std::string leader_at(std::string_view host, std::uint16_t port, std::string_view run_id = {}) const;
  bool is_member(std::string_view name) const;
  std::size_t count() const { return known_.size(); }
  /// The name of the server that answers for `member`.
  std::string server_of(std::string_view member) const {
    return std::string(servers_.representative(member));
  }
  const SameServer& servers() const { return servers_; }

 private:
  struct Known {
    std::string member;
    std::string peer;
    std::string run_id;
  };
  const Known* find(std::string_view address) const;

  std::vector<Known> known_;
  SameServer servers_;
  std::map<std::string, std::string> replicas_;  ///< by foreign address; empty: one of the members
  std::map<std::string, std::string> leaders_;   ///< by foreign address
};

}  // namespace qw::probes
