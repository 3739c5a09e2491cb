#pragma once
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/probe_memory.hpp"

namespace qw::probes {

/// Finds configured members that are one server: a host with two address families, a virtual address, a
/// proxy, or a name that moved in a failover. Only the identity that the server reports proves this. The
/// member that is configured first represents the server, so that it is counted once and is never a second
/// leader beside itself.
class SameServer {
 public:
  /// `members` are in the order of the configuration. `discovered`: they come from service discovery, where
  /// two addresses of one server are normal. `memory` keeps the identities across a change of members.
  explicit SameServer(const std::vector<std::string>& members, bool discovered = false,
                      const ProbeMemory& memory = {});
  explicit SameServer(const Access& access, const ProbeMemory& memory = {});

  /// `identity` is unique among running servers, and constant while a server runs. If it is empty, the last
  /// known one stays.
  void observe(std::string_view member, std::string_view identity);
  /// The member that represents the server behind `member`, which is usually `member` itself.
  std::string_view representative(std::string_view member) const;
  /// Call it after observe(). Removes the facts of members that another one represents, or gives them to the
  /// representative if that did not respond. Warns about a pair that is written in the configuration.
  void join(Facts& facts) const;

 private:
  struct Identity {
    std::string value;
  };
  struct Member {
    std::string name;
    std::shared_ptr<Identity> identity;
  };
  std::vector<Member> members_;
  bool discovered_;
};

}  // namespace qw::probes
