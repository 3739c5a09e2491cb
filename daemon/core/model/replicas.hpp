#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/metric.hpp"

namespace qw {

/// One replica, as the samples of one round tell it.
struct ReplicaRow {
  std::string member;
  std::optional<double> seconds, bytes, entries;
  std::optional<double> link_up;      ///< 0 or 1
  std::optional<double> lower_bound;  ///< 1: the lag in seconds is at least so long
  std::string scope = {};
};

/// "10.0.0.2:6379", or "10.0.0.2:6379 in 0-5460".
std::string name_in_scope(std::string_view member, std::string_view scope);

/// All of them; a link that is down first, then the longest lag first, then by name.
std::vector<ReplicaRow> replicas_of(std::span<const Sample> samples);
/// "the replication link is down; 12.4s behind (1048576 bytes)". Empty: nothing is wrong: it is linked and
/// less than a second behind.
std::string describe(const ReplicaRow& row);

}  // namespace qw
