#pragma once
#include <string_view>

namespace qw {

/// docs/systems/SYSTEM.md as it was when the program was built, or empty if there was no such page.
/// cmake/system_pages.cmake generates the definition.
std::string_view system_page(std::string_view system);

}  // namespace qw
