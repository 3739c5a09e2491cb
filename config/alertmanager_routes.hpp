#pragma once
#include <string_view>

#include "daemon/core/model/labels.hpp"

namespace qw::config {

/// Whether an Alertmanager's configuration shows that no child of its top route matches these labels. The
/// text is `config.original` of GET /api/v2/status. False if it cannot be read, or leaves any doubt.
bool is_unrouted(std::string_view alertmanager_config, const Labels& labels);

}  // namespace qw::config
