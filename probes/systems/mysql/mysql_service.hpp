#pragma once
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/probe_memory.hpp"
#include "probes/systems/mysql/mysql_lock_waits.hpp"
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
  MysqlLockWaits& lock_waits(const std::string& member) { return servers_.at(member)->lock_waits; }

 private:
  struct Server {
    std::optional<std::uint64_t> rejected_connections;
    bool was_primary = false;
    MysqlLockWaits lock_waits;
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
