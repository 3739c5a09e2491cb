#pragma once
#include <memory>
#include <string>

#include "probes/common/connections/http_member.hpp"
#include "probes/common/service/client_port_check.hpp"
#include "probes/systems/nats/wire/nats_client.hpp"
#include "probes/systems/nats/wire/nats_reply.hpp"

namespace qw::probes {

/// `input` holds the bytes that have arrived but are not parsed yet.
Task<Result<wire::NatsOperation>> receive_nats_operation(net::Stream& stream, std::string& input,
                                                         SteadyTime deadline);
/// Returns the server's greeting on a new plain stream. With `tls`, also performs the handshake.
Task<Result<wire::NatsOperation>> open_nats_session(net::Stream& stream, std::string& input,
                                                    std::shared_ptr<net::TlsContext> tls, std::string host,
                                                    SteadyTime deadline);

/// A server logs an error for each connection that does not complete a required TLS handshake.
class NatsClientPorts {
 public:
  NatsClientPorts(const ProbeContext& context, const Access& access) : check_(context, access) {}

  void observe(const std::string& member, const wire::NatsVarz& server);
  /// While the daemon cannot connect, reads whether other clients can. `path` is the base path of the pages.
  Task<void> count_clients(HttpMember* server, std::string path, SteadyTime deadline);
  Task<void> check(Facts& into, SteadyTime deadline) { return check_.run(into, deadline); }

 private:
  ClientPortCheck check_;
  std::shared_ptr<net::TlsContext> tls_;  ///< made when a server first requires TLS
};

}  // namespace qw::probes
