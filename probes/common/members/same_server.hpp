#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/model/facts.hpp"
#include "probes/common/connections/access.hpp"

namespace qw::probes {

/// Finds configured members that are one server: a host with two address families, a virtual address, a
/// proxy, a name that moved at a fail-over. Addresses and names prove nothing; what the server says of itself
/// does. Of such members the one that was configured first stands for the server, so that it is counted once
/// and is never a second leader beside itself.
class SameServer {
 public:
  /// `members` as they are configured, in that order. `found`: nobody wrote them down, and that a name has an
  /// address of each family is well.
  explicit SameServer(const std::vector<std::string>& members, bool found = false);
  explicit SameServer(const Access& access);

  /// Whoever answers for `member` calls itself `identity`, which no two running servers share and which one
  /// server keeps as long as it runs. Empty: it did not say, and what was known of it stays.
  void hear(std::string_view member, std::string_view identity);
  /// The member that stands for the server which `member` leads to: mostly `member` itself.
  std::string_view stands_for(std::string_view member) const;
  /// Of one look, after all that was heard in it: facts of members for which another one stands go away, or
  /// become that one's where it did not answer itself. A warning names a pair that somebody wrote down.
  void join(Facts& facts) const;

  /// What another one knows of the members that both have.
  void inherit(const SameServer& before);

 private:
  struct Member {
    std::string name;
    std::string identity;
  };
  std::vector<Member> members_;
  bool found_;
};

}  // namespace qw::probes
