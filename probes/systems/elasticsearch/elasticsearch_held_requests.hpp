#pragma once
#include <map>
#include <memory>
#include <string>

#include "probes/common/connections/http_member.hpp"

namespace qw::probes::elasticsearch {

/// A node keeps a request in its queue after the client has closed the connection, so the connection limit
/// does not bound the requests that wait for a frozen disk. After a timeout, the next request therefore stays
/// open, and no other is sent to that endpoint until it ends.
class HeldRequests {
 public:
  explicit HeldRequests(const ProbeContext& context)
      : executor_(context.net.executor()), clock_(&context.clock) {}

  /// As HttpMember::exchange().
  Task<Result<net::HttpReply>> exchange(HttpMember& member, net::HttpRequest request, SteadyTime deadline);
  /// Closes the member's held requests, which no longer show whether a new one would hang.
  void release(const std::string& member) { members_.erase(member); }
  /// Releases them if `view`, which describes the master and the nodes, has changed.
  void observe(const std::string& member, std::string view);

 private:
  struct Held;
  struct Member {
    std::string view;
    std::map<std::string, std::shared_ptr<Held>> endpoints;  ///< null unless the last request timed out
  };

  asio::any_io_executor executor_;
  const Clock* clock_;
  std::map<std::string, Member> members_;
};

}  // namespace qw::probes::elasticsearch
