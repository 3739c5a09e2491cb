#pragma once
#include <cstdint>
#include <string>

#include "daemon/web/pages/view.hpp"

namespace qw::status {

enum class List : std::uint8_t { clusters, hosts, alerts, search };

struct ListQuery {
  List list = List::clusters;
  std::string text = {};  ///< only what contains this, in any letter case
  std::string team = {};  ///< only what has this `team` label
};

/// /clusters, /hosts, /alerts and /search.
std::string list_page(const View& view, const ListQuery& query);

}  // namespace qw::status
