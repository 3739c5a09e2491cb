# Embeds docs/systems/NAME.md in the program, for `quorumwatch probes NAME`. CMakeLists.txt includes this file, and the build runs it as a script.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  file(GLOB system_pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/systems/*.md)
  set(generated ${PROJECT_BINARY_DIR}/system_pages.cpp)
  add_custom_command(OUTPUT ${generated}
    COMMAND ${CMAKE_COMMAND} -DDIRECTORY=${PROJECT_SOURCE_DIR}/docs/systems -DOUT=${generated} -P ${CMAKE_CURRENT_LIST_FILE}
    DEPENDS ${system_pages} ${CMAKE_CURRENT_LIST_FILE} VERBATIM)
  target_sources(qw_commands PRIVATE ${generated})
  return()
endif()

file(GLOB system_pages ${DIRECTORY}/*.md)
set(cases "")
foreach(path IN LISTS system_pages)
  cmake_path(GET path STEM system)
  file(READ ${path} text)
  string(REGEX REPLACE "\n<!-- Generated [^\n]*\n$" "" text "${text}")
  string(APPEND cases "  if (system == \"${system}\") return R\"page(${text})page\";\n")
endforeach()
file(WRITE ${OUT} "// Generated from docs/systems by cmake/system_pages.cmake.
#include \"daemon/commands/system_pages.hpp\"

std::string_view qw::system_page([[maybe_unused]] std::string_view system) {
${cases}  return {};
}
")
