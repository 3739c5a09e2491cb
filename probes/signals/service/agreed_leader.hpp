#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/model/fact_members.hpp"

namespace qw::signals {

/// What one poll shows in favour of a scope's leader.
struct LeaderSupport {
  const LeadershipClaim* leader = nullptr;  ///< null if there is none, or if another member contradicts it
  /// The system vouches for the leader: it fences replaced leaders, or most of its witnesses name this one.
  bool confirmed = false;
  // Other members that may lead.
  std::size_t following = 0, unattached = 0;
  std::size_t hidden = 0;  ///< unreachable, but possibly running

  /// Unless the leader's side is the majority, a hidden member may have been promoted.
  bool is_enough() const {
    return leader != nullptr && (confirmed || hidden == 0 || following >= hidden + unattached);
  }
};

/// `no_rivals` are unreachable members that cannot have replaced the leader.
LeaderSupport find_leader_support(const Facts& facts, std::string_view scope,
                                  const MemberNames& no_rivals = {});

/// The leader that has enough support in this poll. To write to it, use WriteGate.
std::optional<std::string> agreed_leader(const Facts& facts, std::string_view scope = {});

}  // namespace qw::signals
