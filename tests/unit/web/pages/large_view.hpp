#pragma once
#include <string>

#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// 200 targets with everything wrong that can be.
View large_view();

/// The status page as a browser first receives it.
std::string whole_page(const View& view);

}  // namespace qw::status
