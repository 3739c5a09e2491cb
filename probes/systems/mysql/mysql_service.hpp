#pragma once
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/common/bookmarks.hpp"
#include "probes/probe_memory.hpp"
#include "probes/systems/mysql/mysql_blocked_inserts.hpp"
#include "probes/systems/mysql/mysql_read_only.hpp"
#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

/// Converts the responses of a poll into the facts of the service signal.
class MysqlService {
 public:
  MysqlService(const std::vector<std::string>& members, std::vector<std::string> never_primary,
               bool read_check, const ProbeMemory& memory);

  /// `into` has the other facts of the poll.
  void add_facts(std::span<const MysqlAnswer> answers, Facts& into);
  /// As of the last poll.
  bool is_primary(const std::string& member) const { return servers_.at(member)->was_primary; }
  /// The inserts that are waiting, for a restart of the daemon.
  Bookmarks::Values bookmarks() const;
  void restore(const Bookmarks::Values& values);

 private:
  struct Server {
    std::optional<std::uint64_t> rejected_connections;
    bool was_primary = false;
    MysqlBlockedInserts inserts;
  };
  std::optional<std::string> find_primary(std::span<const MysqlAnswer> answers, const Facts& facts);
  void add_evidence(const MysqlAnswer& answer, bool is_primary, Facts& into);

  std::vector<std::string> never_primary_;
  bool read_check_;
  ProbeMemory::ByMember<Server> servers_;
  std::shared_ptr<MysqlReadOnly> read_only_;
};

/// How long writes may stall before the servers themselves resume them. Nothing if that is unknown.
std::optional<Nanoseconds> mysql_failover_time(std::span<const MysqlAnswer> answers);

}  // namespace qw::probes
