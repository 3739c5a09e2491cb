#pragma once
#include <span>
#include <string_view>

#include "daemon/core/model/labels.hpp"

namespace qw::config {

/// Whether an Alertmanager's configuration shows that `alert` reaches no route of its own. Such a route, at
/// any depth, matches none of the `others`. The text is `config.original` of GET /api/v2/status. False if it
/// cannot be read.
bool lacks_own_route(std::string_view alertmanager_config, const Labels& alert,
                     std::span<const Labels> others);

}  // namespace qw::config
