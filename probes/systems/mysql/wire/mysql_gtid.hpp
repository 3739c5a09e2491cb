#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "daemon/base/error.hpp"

namespace qw::wire {

/// Which transactions a server has. MySQL tells a set for each server that wrote; MariaDB the last number of
/// each in a domain, within which all servers count on together.
class Gtids {
 public:
  /// gtid_executed: "uuid:1-5:7:tag:1-2,uuid:1". Errors: protocol.
  static Result<Gtids> of_mysql(std::string_view executed);
  /// gtid_binlog_state and gtid_slave_pos: "0-1-9,0-2-12". Errors: protocol.
  static Result<Gtids> of_mariadb(std::string_view logged, std::string_view applied);

  bool empty() const { return sets_.empty() && domains_.empty(); }
  std::uint64_t count() const;
  /// How many of the leader's it has. `self` is its server_uuid or server_id.
  std::uint64_t count_of(const Gtids& leader, const std::string& self) const;
  /// How many that the server `origin` wrote the other one lacks; in MariaDB at least so many.
  std::uint64_t count_beyond(const Gtids& other, const std::string& origin) const;

 private:
  using Set = std::vector<std::pair<std::uint64_t, std::uint64_t>>;  ///< first and last, in order
  struct Domain {
    std::map<std::string, std::uint64_t> last;  ///< by server
    std::uint64_t applied = 0;                  ///< as a replica
    std::uint64_t top(std::string_view without = "") const;
    std::uint64_t beyond(const Domain& other, const std::string& origin) const;
  };
  std::uint64_t count_shared(const std::string& name, const Set& with) const;

  std::map<std::string, Set> sets_;  ///< by "uuid" or "uuid:tag"
  std::map<std::string, Domain> domains_;
};

}  // namespace qw::wire
