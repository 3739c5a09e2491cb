# Lists the metric names in the shipped rules and dashboards. CMakeLists.txt includes this file, and the build runs it as a script.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  set(directory ${PROJECT_SOURCE_DIR}/dashboards)
  file(GLOB users CONFIGURE_DEPENDS ${directory}/alerts/*.rules.yml ${directory}/grafana/*.json)
  set(generated ${PROJECT_BINARY_DIR}/used_metrics.cpp)
  add_custom_command(OUTPUT ${generated}
    COMMAND ${CMAKE_COMMAND} -DDIRECTORY=${directory} -DOUT=${generated} -P ${CMAKE_CURRENT_LIST_FILE}
    DEPENDS ${users} ${CMAKE_CURRENT_LIST_FILE} VERBATIM)
  target_sources(qw_loop PRIVATE ${generated})
  return()
endif()

file(GLOB users ${DIRECTORY}/alerts/*.rules.yml ${DIRECTORY}/grafana/*.json)
foreach(path IN LISTS users)
  file(READ ${path} text)
  string(REGEX MATCHALL "quorumwatch_[a-z0-9_]+" found "${text}")
  list(APPEND names ${found})
endforeach()
list(TRANSFORM names REPLACE "_bucket$" "")
list(REMOVE_DUPLICATES names)
list(SORT names)
list(JOIN names "\",\n      \"" entries)
file(WRITE ${OUT} "// Generated from dashboards/ by cmake/used_metrics.cmake.
#include \"daemon/web/metrics/essential.hpp\"

std::span<const std::string_view> qw::exporting::used_metric_names() {
  static constexpr std::string_view kNames[] = {
      \"${entries}\"};
  return kNames;
}
")
