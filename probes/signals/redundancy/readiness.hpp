#pragma once
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/requirements.hpp"

namespace qw::signals {

/// The position of each scope's leader.
using LeaderPositions = std::map<std::string, ReplicaPosition, std::less<>>;

/// Decides from the facts of one round which members a cluster can rely on. Keeps pointers into the facts.
class MemberReadiness {
 public:
  explicit MemberReadiness(const Facts& facts);

  /// Never `derived`. A replica must have reached the `earlier` position of its leader.
  Readiness of(const RequiredMember& required, std::string_view scope, const LeaderPositions& earlier) const;
  /// Whether the scope has leadership claims, but not exactly one leader.
  bool lacks_leader(std::string_view scope) const;
  LeaderPositions leader_positions() const;
  std::map<std::string, Risks::Leader> leaders() const;

 private:
  struct Scope {
    std::map<std::string_view, const LeadershipClaim*> claims;
    std::map<std::string_view, const ReplicaPosition*> positions;
    std::string_view leader;
    const ReplicaPosition* head = nullptr;  ///< the leader's position
  };
  static void find_leader(Scope& scope);

  std::map<std::string_view, Scope> scopes_;
  std::set<std::string_view> responding_, unreachable_, not_serving_;
};

}  // namespace qw::signals
