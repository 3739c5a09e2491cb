#pragma once
#include <map>
#include <string>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/common/service/connection_limit.hpp"

namespace qw::probes {

/// The connection limits of the virtual hosts or of the users, which apply to the whole cluster.
class RabbitmqLimits {
 public:
  static RabbitmqLimits of_vhosts();
  /// `own` is the daemon's user, whose limit concerns only the write check.
  static RabbitmqLimits of_users(std::string own);

  /// Counting connections is costly for the broker, so this polls only occasionally.
  Task<void> poll(HttpMember& node, SteadyTime now, SteadyTime deadline);
  /// The virtual host or user that is closest to its limit. Its limit is 0 if there is none.
  ConnectionLimit fullest(SteadyTime now) const;
  void add_gaps(const std::string& member, std::vector<Warning>& into) const;

 private:
  struct Kind {
    const char* limits_path;
    const char* before_name;  ///< in the path of the connections
    const char* after_name;
    const char* limits;  ///< for OptionalPart
    const char* connections;
    const char* permission;  ///< for the list of limits
    Nanoseconds interval;
  };
  RabbitmqLimits(Kind kind, std::string ignored);

  struct Count {
    ConnectionLimit connections;
    SteadyTime read;
  };
  Task<void> count(HttpMember& node, ConnectionLimit limit, SteadyTime now, SteadyTime deadline);

  Kind kind_;
  std::string ignored_;
  std::map<std::string, Count> counts_;  ///< by name
  std::string last_counted_;
  SteadyTime next_poll_;
  OptionalPart limits_{GapPart::alarms, kind_.limits, kind_.permission};
  OptionalPart connections_{GapPart::alarms, kind_.connections, "the tag monitoring"};
};

}  // namespace qw::probes
