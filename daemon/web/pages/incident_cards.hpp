#pragma once
#include <string_view>

#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/problems.hpp"

namespace qw::status {

/// A card for each open incident, and for each problem that has no incident, with the most severe first. A
/// card shows a title, one sentence and the first step, and folds the rest. It omits a title that equals
/// `headline`.
void write_incident_cards(const View& view, const Problems& problems, std::string_view headline, Html& html);

}  // namespace qw::status
