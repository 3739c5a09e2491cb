#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "probes/common/bookmarks.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/service/connection_check.hpp"

namespace qw::probes {

/// The connection check for a system that is probed on a monitoring port, which a firewall can treat
/// differently from the client port. The client port may be closed to the daemon on purpose, so a failure
/// counts only if a connection to that port has succeeded before, and if other clients are not connecting.
class ClientPortCheck {
 public:
  /// Does what the server expects of a client, so that it logs no error when the connection is closed.
  using Handshake =
      std::function<Task<Result<void>>(net::Stream* stream, std::string host, SteadyTime deadline)>;
  /// As the server reports them. A port is 0 if there is none.
  struct Ports {
    std::uint64_t client = 0;
    std::uint64_t http = 0;
    std::uint64_t https = 0;
  };

  ClientPortCheck(const ProbeContext& context, const Access& access);

  void set_ports(const std::string& member, const Ports& ports, Handshake handshake = {});
  /// Whether to request the ports: they are unknown or old, or the server may have moved the client port.
  bool needs_ports(const std::string& member) const;
  /// Whether to call set_accepted(), which is only needed while the daemon cannot connect.
  bool needs_accepted(const std::string& member) const;
  /// `accepted` is a number that rises whenever the server accepts a client, or nothing if the request
  /// failed.
  void set_accepted(const std::string& member, std::optional<std::uint64_t> accepted);
  Task<void> run(Facts& into, SteadyTime deadline);

 private:
  /// Consecutive failed attempts.
  struct Failure {
    ErrorKind kind{};  ///< of the last attempt
    SteadyTime since;
    SteadyTime next_count = {};
    std::optional<std::uint64_t> accepted = {};
    std::vector<SteadyTime> rises = {};  ///< of `accepted`, within the last minute
  };
  struct Member {
    net::HostPort client;  ///< port 0: not checked
    Handshake handshake;
    SteadyTime ports_expire;
    SteadyTime next_attempt;  ///< if no connection has succeeded yet
    bool has_connected = false;
    std::optional<Failure> failure;
  };
  void update_bookmarks();
  bool may_be_open_to_others(const Member& member) const;
  static Task<Result<void>> attempt(net::Net* net, const Clock* clock, std::shared_ptr<Member> member,
                                    SteadyTime deadline);

  net::Net* net_;
  const Clock* clock_;
  std::map<std::string, net::HostPort> addresses_;  ///< of the monitoring ports, by member
  ProbeMemory::ByMember<Member> members_;
  ConnectionCheck check_;
  Bookmarks bookmarks_;  ///< by member: the port that accepted a connection, and when it last did
};

}  // namespace qw::probes
