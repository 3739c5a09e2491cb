#pragma once
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "probes/common/connections/backoff_http_client.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/probe.hpp"
#include "probes/systems/etcd/etcd_facts.hpp"

namespace qw::probes {

/// Converts the responses of a poll into the facts of the service signal.
class EtcdService {
 public:
  EtcdService(const EtcdCluster& cluster, const ProbeMemory& memory);
  /// `into` has the other facts of the poll.
  void add_facts(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster, Facts& into);

 private:
  struct Process {
    std::uint64_t quota = 0;  ///< from the last /metrics
    std::string run = "older than the daemon";
  };
  std::vector<std::shared_ptr<Process>> processes_;  ///< in the order of the members
};

/// A linearizable request that needs no permission.
struct EtcdRead {
  std::string path, body;
};
EtcdRead etcd_linearizable_read(const wire::EtcdStatus& status);

/// The write check's connection to one member. The check logs in by itself, because a login can hang like a
/// write. Its connections share a token, because each login costs etcd a bcrypt comparison.
class EtcdWriter {
 public:
  EtcdWriter(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls,
             std::string username, Secret password, std::shared_ptr<Secret> token);
  static Task<CheckResult> write(std::shared_ptr<EtcdWriter> self, SteadyTime deadline);

 private:
  Task<Result<std::string>> post(std::string path, std::string body, SteadyTime deadline);
  Error refusal_in(const net::HttpReply& reply) const;

  std::string username_;
  Secret password_;
  std::shared_ptr<Secret> token_;
  BackoffHttpClient client_;
};

}  // namespace qw::probes
