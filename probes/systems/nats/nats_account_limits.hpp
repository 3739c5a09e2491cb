#pragma once
#include <map>
#include <string>

#include "probes/common/members/optional_part.hpp"
#include "probes/systems/nats/nats_listing.hpp"

namespace qw::probes {

/// Reports the clients and messages that a server refuses because of the limits of their account. The server
/// keeps serving its other accounts, so these refusals are limited.
class NatsAccountLimits {
 public:
  /// `path` is the base path of the monitoring pages.
  NatsAccountLimits(const Clock& clock, std::string path);

  Task<void> update(const NatsRound& round, Facts& into, SteadyTime deadline);

 private:
  Task<void> check_connections(HttpMember* server, Facts& into, SteadyTime deadline);

  const Clock* clock_;
  std::string path_;
  std::map<std::string, SteadyTime> next_request_;  ///< by member
  OptionalPart closed_connections_{GapPart::alarms, "the closed connections"};
};

}  // namespace qw::probes
