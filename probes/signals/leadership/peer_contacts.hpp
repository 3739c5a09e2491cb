#pragma once
#include <map>
#include <string>

#include "daemon/core/model/fact_members.hpp"

namespace qw::signals {

/// Counts the voters that each member is in contact with. An open connection counts only while the peer
/// keeps sending data.
class PeerContacts {
 public:
  /// Sets Membership::heard_from for the members that report their traffic. It replaces a recorded value.
  void derive(Facts& facts);
  /// Forgets all other members.
  void keep_only(const MemberNames& members);

 private:
  struct Counter {
    std::string received;
    SteadyTime since;
  };
  std::map<std::string, std::map<std::string, Counter>> counters_;  ///< by member and peer
};

}  // namespace qw::signals
