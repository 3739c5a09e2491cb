#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "daemon/web/pages/view.hpp"

namespace qw::status {

enum class List : std::uint8_t { clusters, hosts, alerts, search };

struct ListQuery {
  List list = List::clusters;
  std::string text = {};  ///< only what contains this, in any letter case
  std::string team = {};  ///< only what has this `team` label
};

/// What `ok-to-stop` answers for one name or address.
struct StopPrediction {
  StopAnswer answer = StopAnswer::unknown;
  HostSet labels = {};  ///< the values of the `host` label that stop with it
  std::map<TargetId, StopOutcome> clusters = {};
};
using StopPredictor = std::function<StopPrediction(const std::string& host)>;

/// /clusters, /hosts, /alerts and /search. Without `predict`, no host's answer is known.
std::string list_page(const View& view, const ListQuery& query, const StopPredictor& predict = {});

}  // namespace qw::status
