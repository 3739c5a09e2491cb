#pragma once
#include <string_view>

namespace qw {

/// docs/accounts.md, as it was when the program was built (cmake/system_pages.cmake).
std::string_view accounts();

/// The README.md of one kind of target, embedded the same way; empty if it has none.
std::string_view system_page(std::string_view system);

}  // namespace qw
