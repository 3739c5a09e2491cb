#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/net/http_server.hpp"
#include "daemon/web/pages/view.hpp"

namespace qw::exporting {

/// /api/v1/health. `probed` are the targets of this daemon. `wanted` is "name", "system/name" or empty.
net::ServerReply health_reply(const status::View& view, const std::vector<TargetId>& probed,
                              std::string_view wanted);

/// The `state`, `impact`, `summary` and `blind_spots` of a target with these problems, for `quorumwatch
/// once`.
std::string verdict_json(const Round& round, journal::ProblemList problems);

}  // namespace qw::exporting
