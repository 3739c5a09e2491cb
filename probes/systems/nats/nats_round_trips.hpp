#pragma once
#include <map>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/systems/nats/wire/nats_routes.hpp"

namespace qw::probes {

/// The round-trip times of the routes between servers.
class NatsRoundTrips {
 public:
  /// Reads the server's /routez if that is due.
  Task<void> fetch(HttpMember* member, std::string path, SteadyTime now, SteadyTime deadline);
  /// Adds the times that are new since the last call. `members` has the name of each responding server by its
  /// ID.
  void add_facts(const std::map<std::string, std::string>& members, Facts& into);

 private:
  struct Routes {
    SteadyTime next_read;
    wire::NatsRouteTimes latest, reported;
  };
  std::map<std::string, Routes> routes_;  ///< by member
  OptionalPart requests_{GapPart::round_trips, "its routes"};
};

}  // namespace qw::probes
