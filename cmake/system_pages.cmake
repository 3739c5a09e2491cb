# What the program gets from each system: its entry in probes/registry.cpp, and docs/systems/NAME.md for `quorumwatch probes NAME`.
# CMakeLists.txt includes this file, and the build runs it as a script to embed the pages.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  # A probe's directory NAME has NAME.cpp, which defines the ProbeKind kName.
  file(GLOB probe_directories CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/probes/systems/* ${PROJECT_SOURCE_DIR}/probes/network/*)
  list(APPEND probe_directories ${PROJECT_SOURCE_DIR}/probes/host)
  set(QW_PROBE_KINDS "")
  foreach(probe_directory IN LISTS probe_directories)
    get_filename_component(probe_name ${probe_directory} NAME)
    if(EXISTS ${probe_directory}/${probe_name}.cpp)
      string(SUBSTRING ${probe_name} 0 1 probe_initial)
      string(SUBSTRING ${probe_name} 1 -1 probe_rest)
      string(TOUPPER ${probe_initial} probe_initial)
      list(APPEND QW_PROBE_KINDS k${probe_initial}${probe_rest})
    endif()
  endforeach()
  list(SORT QW_PROBE_KINDS)
  list(JOIN QW_PROBE_KINDS "," QW_PROBE_KINDS)
  set_source_files_properties(${PROJECT_SOURCE_DIR}/probes/registry.cpp PROPERTIES COMPILE_DEFINITIONS QW_PROBE_KINDS=${QW_PROBE_KINDS})

  file(GLOB system_pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/systems/*.md)
  set(generated ${PROJECT_BINARY_DIR}/system_pages.cpp)
  add_custom_command(OUTPUT ${generated}
    COMMAND ${CMAKE_COMMAND} -DDIRECTORY=${PROJECT_SOURCE_DIR}/docs/systems -DOUT=${generated} -P ${CMAKE_CURRENT_LIST_FILE}
    DEPENDS ${system_pages} ${CMAKE_CURRENT_LIST_FILE} VERBATIM)
  target_sources(qw_loop PRIVATE ${generated})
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
#include \"daemon/app/commands/system_pages.hpp\"

std::string_view qw::system_page([[maybe_unused]] std::string_view system) {
${cases}  return {};
}
")
