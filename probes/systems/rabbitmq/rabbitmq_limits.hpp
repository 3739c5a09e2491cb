#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/common/service/connection_limit.hpp"

namespace qw::probes {

/// The connection limits of the virtual hosts, which apply to the whole cluster.
class RabbitmqLimits {
 public:
  /// Counting connections is costly for the broker, so this polls only occasionally.
  Task<void> poll(HttpMember& node, SteadyTime now, SteadyTime deadline);
  /// The virtual host that is closest to its limit. Its limit is 0 if there is none.
  ConnectionLimit fullest(SteadyTime now) const;
  void add_gaps(const std::string& member, std::vector<Warning>& into) const;

 private:
  struct Count {
    ConnectionLimit connections;
    SteadyTime read;
  };
  Task<void> count(HttpMember& node, ConnectionLimit vhost, SteadyTime now, SteadyTime deadline);

  std::map<std::string, Count> counts_;  ///< by virtual host
  std::string last_counted_;
  SteadyTime next_poll_;
  OptionalPart limits_{GapPart::alarms, "the limits of virtual hosts"};
  OptionalPart connections_{GapPart::alarms, "the connections of a virtual host"};
};

}  // namespace qw::probes
