#pragma once

#include <string>
#include <string_view>

#include "daemon/core/series/store.hpp"

namespace qw::exporting {

enum class PageFormat : std::uint8_t { text, open_metrics };

/// What `Accept` asks for: OpenMetrics 1.0 when it is preferred, else text 0.0.4.
PageFormat negotiate_format(std::string_view accept);
bool accepts_gzip(std::string_view accept_encoding);
std::string_view content_type(PageFormat format);

/// The whole page: the samples of the store and the daemon's own, sorted by name, each family once.
/// Pure and safe on a worker; `own` must not contain a family of the store.
std::string write_page(const store::Snapshot& snapshot, const Round& own, PageFormat format,
                       bool essential_only = false);

}  // namespace qw::exporting
