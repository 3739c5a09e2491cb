# Embeds docs/accounts.md and the README.md of each kind of target, for `quorumwatch probes SYSTEM`.
# The name of a page's directory is the name of its system. The Debian package installs QW_SYSTEM_PAGES too.
file(GLOB QW_SYSTEM_PAGES CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/probes
  probes/systems/*/README.md probes/network/*/README.md probes/host/README.md)

set(system_pages "")
foreach(page IN LISTS QW_SYSTEM_PAGES)
  cmake_path(GET page PARENT_PATH folder)
  cmake_path(GET folder FILENAME system)
  file(READ probes/${page} text)
  string(APPEND system_pages "  if (system == \"${system}\") return R\"page(${text})page\";\n")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS probes/${page})
endforeach()
file(READ docs/accounts.md accounts)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS docs/accounts.md)

file(CONFIGURE OUTPUT accounts.cpp @ONLY CONTENT [[
#include "daemon/commands/accounts.hpp"
std::string_view qw::accounts() {
  return R"page(@accounts@)page";
}
std::string_view qw::system_page(std::string_view system) {
@system_pages@  return {};
}
]])
target_sources(qw_commands PRIVATE ${PROJECT_BINARY_DIR}/accounts.cpp)
