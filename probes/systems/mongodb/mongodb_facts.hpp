#pragma once
#include <map>
#include <set>
#include <span>
#include <string>

#include "probes/systems/mongodb/mongodb_report.hpp"

namespace qw::probes {

extern const MetricFamily kMongoElection, kMongoOplogWindow, kMongoRollbacks;

/// Turns reports into facts. Each member's last report is kept, because members refer to each other by the
/// names in the replica set's configuration, and because not all of them reveal the replica set's ID.
class MongoFacts {
 public:
  Facts read(std::span<const MongoReport> reports);
  void keep_only(const std::set<std::string>& members);
  /// Whether the member has reported this name as its own.
  bool is_called(const std::string& member, const std::string& host) const;
  /// The member that has reported this name as its own, or else the name.
  std::string member_for(const std::string& host) const;

 private:
  std::map<std::string, MongoReport> last_;
};

}  // namespace qw::probes
