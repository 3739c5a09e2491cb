#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "daemon/core/model/labels.hpp"

namespace qw::sim {

/// What a person creates with the `Silence` link of a notification (deploy/quorumwatch.tmpl).
class Silence {
 public:
  /// From the alerts that are firing in the notification, of which there must be at least one.
  explicit Silence(const std::vector<Labels>& firing);
  bool mutes(const Labels& alert) const;

 private:
  std::map<std::string, std::set<std::string, std::less<>>> values_;  ///< the values that each label may have
  bool needs_scope_;
};

}  // namespace qw::sim
