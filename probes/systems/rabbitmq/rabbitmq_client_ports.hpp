#pragma once
#include <map>
#include <string>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/service/client_port_check.hpp"

namespace qw::probes {

/// Finds each node's AMQP port, and checks that it accepts connections.
class RabbitmqClientPorts {
 public:
  RabbitmqClientPorts(const ProbeContext& context, const Access& access) : check_(context, access) {}

  /// Requests the listeners of all nodes from `source` if they are needed. `nodes` has the responding
  /// members' node names.
  Task<void> refresh(HttpMember& source, std::map<std::string, std::string> nodes, SteadyTime now,
                     SteadyTime deadline);
  /// While the daemon cannot connect to a node, reads whether other clients can.
  Task<void> count_clients(HttpMember& source, std::map<std::string, std::string> nodes, SteadyTime deadline);
  Task<void> check(Facts& into, SteadyTime deadline) { return check_.run(into, deadline); }

 private:
  ClientPortCheck check_;
  SteadyTime next_request_;  ///< after a failed request
};

}  // namespace qw::probes
