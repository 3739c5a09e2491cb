#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "probes/common/connections/access.hpp"
#include "probes/common/connections/connector.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/probe.hpp"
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

/// Kept across a change of members, and in bookmarks across a restart.
struct NatsWriteHistory {
  bool has_stream = false;  ///< it has responded to this daemon
};

/// The write check's connection to one server's client port.
class NatsWriter {
 public:
  NatsWriter(Connector connector, const NatsWriteOptions& options, std::shared_ptr<NatsWriteHistory> history);
  static Task<CheckResult> write(std::shared_ptr<NatsWriter> self, SteadyTime deadline);

 private:
  Task<Result<wire::NatsOperation>> publish(SteadyTime deadline);
  Task<Result<wire::NatsOperation>> receive(SteadyTime deadline);
  CheckResult result_of(const wire::NatsOperation& reply);

  Connector connector_;
  Login login_;
  bool uses_tls_;
  std::shared_ptr<NatsWriteHistory> history_;
  std::string inbox_, input_;
  std::unique_ptr<net::Stream> stream_;
};

}  // namespace qw::probes
