# Embeds dashboards/alerts/*.rules.yml in the program. CMakeLists.txt includes this file, and the build runs it as a script.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  file(GLOB rule_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/dashboards/alerts/*.rules.yml)
  set(generated ${PROJECT_BINARY_DIR}/builtin_rules.cpp)
  add_custom_command(OUTPUT ${generated}
    COMMAND ${CMAKE_COMMAND} -DDIRECTORY=${PROJECT_SOURCE_DIR}/dashboards/alerts -DOUT=${generated} -P ${CMAKE_CURRENT_LIST_FILE}
    DEPENDS ${rule_files} ${CMAKE_CURRENT_LIST_FILE} VERBATIM)
  target_sources(qw_loop PRIVATE ${generated})
  return()
endif()

file(GLOB rule_files ${DIRECTORY}/*.rules.yml)
set(entries "")
foreach(path IN LISTS rule_files)
  cmake_path(GET path FILENAME name)
  file(READ ${path} text)
  string(APPEND entries "      {\"${name}\", R\"rules(${text})rules\"sv},\n")
endforeach()
file(WRITE ${OUT} "// Generated from dashboards/alerts by cmake/builtin_rules.cmake.
#include \"daemon/alerting/rules/builtin_rules.hpp\"

std::span<const qw::BuiltinRuleFile> qw::builtin_rule_files() {
  using namespace std::string_view_literals;
  static constexpr BuiltinRuleFile kFiles[] = {
${entries}  };
  return kFiles;
}
")
