#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "probes/common/connections/access.hpp"
#include "probes/common/connections/connector.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/probe.hpp"
#include "probes/systems/nats/nats_state.hpp"
#include "probes/systems/nats/wire/nats_client.hpp"

namespace qw::probes {

/// The key `write_check`. The client port has other credentials than the monitoring port.
struct NatsWriteOptions {
  bool enabled = false;
  std::uint64_t port = 4222;
  Login login;
  config::TlsOptions tls;
};
NatsWriteOptions read_nats_write_options(config::Fields& fields);

/// What the servers report about the write check's stream. Kept across a change of members.
struct NatsCheckStream {
  std::string name = "quorumwatch";
  /// Why a failed write is no evidence of an outage, with the fix; empty if it is.
  std::string mistake;
  bool has_responded = false;  ///< to this daemon; kept in bookmarks across a restart
  /// Only this stream lacks a responding leader, and the monitored streams have stored new messages.
  bool fails_alone = false;
  std::optional<std::uint64_t> stored_by_clients;  ///< as of the last round

  /// `all_listed`: these answers include their streams.
  void observe(std::span<const Answer<NatsState>> answers, bool all_listed);
  /// Turns a failed check into a gap if a failed server affects only this stream.
  void excuse_own_failure(Facts& facts) const;
};

/// The write check's connection to one server's client port.
class NatsWriter {
 public:
  /// `connector` must not use TLS, because a server usually sends its greeting before the handshake.
  NatsWriter(Connector connector, std::shared_ptr<net::TlsContext> tls, Login login,
             std::shared_ptr<NatsCheckStream> check_stream);
  static Task<CheckResult> write(std::shared_ptr<NatsWriter> self, SteadyTime deadline);

 private:
  /// Returns the server's greeting.
  Task<Result<wire::NatsOperation>> open(SteadyTime deadline);
  Task<Result<wire::NatsOperation>> publish(SteadyTime deadline);
  CheckResult result_of(const wire::NatsOperation& reply);

  Connector connector_;
  std::shared_ptr<net::TlsContext> tls_;
  Login login_;
  std::shared_ptr<NatsCheckStream> check_stream_;
  std::string inbox_, input_;
  std::unique_ptr<net::Stream> stream_;
};

}  // namespace qw::probes
