#pragma once
#include "probes/systems/mysql/mysql_state.hpp"

namespace qw::probes {

extern const MetricFamily kMysqlWritable, kMysqlSemiSync;

/// Turns the servers' replies into facts. probes/signals/writers decides which server is the primary, unless
/// Group Replication or Aurora has elected it. No I/O.
class MysqlReplication {
 public:
  /// `never_primary`: the members that the configuration marks so.
  MysqlReplication(const std::vector<std::string>& members, std::vector<std::string> never_primary,
                   const ProbeMemory& memory = {})
      : never_primary_(std::move(never_primary)), origins_(memory.keep_each<Origin>(members)) {}

  void add(std::span<const MysqlAnswer> answers, Facts& into);

 private:
  struct Origin {
    std::string value;
  };

  void add_elected_claim(const MysqlAnswer& answer, Facts& into) const;

  std::vector<std::string> never_primary_;
  ProbeMemory::ByMember<Origin> origins_;  ///< a group names its primary by server_uuid
};

}  // namespace qw::probes
