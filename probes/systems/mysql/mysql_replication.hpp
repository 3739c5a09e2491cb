#pragma once
#include <map>
#include "probes/systems/mysql/mysql_said.hpp"

namespace qw::probes {

extern const MetricFamily kMysqlWritable, kMysqlSemiSync;

/// Turns the servers' replies into facts. probes/signals/writers decides which server is the primary, unless
/// Group Replication or Aurora has elected it. No I/O.
class MysqlReplication {
 public:
  /// `never_primary`: the members that the configuration marks so.
  explicit MysqlReplication(std::vector<std::string> never_primary = {})
      : never_primary_(std::move(never_primary)) {}

  void add(std::span<const MysqlAnswer> answers, Facts& into);
  void inherit(const MysqlReplication& before, const std::vector<std::string>& members);

 private:
  void add_elected_claim(const MysqlAnswer& answer, Facts& into) const;

  std::vector<std::string> never_primary_;
  std::map<std::string, std::string> origins_;  ///< by member; a group names its primary by server_uuid
};

}  // namespace qw::probes
