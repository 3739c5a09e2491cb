# The runbooks in the program: dashboards/runbooks/NAME.md becomes HTML once, when the program is built, so that nothing has to
# read Markdown at 3 a.m. Used in two ways: included by CMakeLists.txt, and run as a script by the command that it defines.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  # qw_runbooks(TARGET): the library gets daemon/web/runbooks/runbooks.hpp's runbook_sources().
  function(qw_runbooks target)
    find_program(CMARK_GFM cmark-gfm REQUIRED)
    file(GLOB pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/dashboards/runbooks/*.md)
    list(FILTER pages EXCLUDE REGEX "/README.md$")
    file(GLOB systems ${PROJECT_SOURCE_DIR}/probes/systems/*/system.toml)
    set(made ${PROJECT_BINARY_DIR}/runbook_sources.cpp)
    add_custom_command(OUTPUT ${made}
      COMMAND ${CMAKE_COMMAND} -DCMARK_GFM=${CMARK_GFM} -DFOLDER=${PROJECT_SOURCE_DIR}/dashboards/runbooks -DOUT=${made}
              -DSYSTEMS=${PROJECT_SOURCE_DIR}/probes/systems -P ${PROJECT_SOURCE_DIR}/cmake/runbooks.cmake
      DEPENDS ${pages} ${systems} ${PROJECT_SOURCE_DIR}/cmake/runbooks.cmake VERBATIM)
    target_sources(${target} PRIVATE ${made})
  endfunction()
  return()
endif()

# A page that the folder does not have is missing in the index, and nothing else.
file(GLOB pages ${FOLDER}/*.md)
list(SORT pages)
set(text "// Made from dashboards/runbooks by cmake/runbooks.cmake.\n#include \"daemon/web/runbooks/runbooks.hpp\"\n\n")
# An sv literal knows its length. Counting the characters of all pages would exceed the compiler's constexpr step limit.
string(APPEND text "namespace qw::exporting {\nnamespace {\n\nusing namespace std::string_view_literals;\n\n")
set(sources "")
foreach(page IN LISTS pages)
  get_filename_component(name ${page} NAME_WE)
  if(name STREQUAL "README") # for who writes them
    continue()
  endif()
  # Without --unsafe: HTML in a page is left out, and links can run nothing.
  execute_process(COMMAND ${CMARK_GFM} --validate-utf8 --full-info-string -e table -e strikethrough --to html ${page}
    OUTPUT_VARIABLE html COMMAND_ERROR_IS_FATAL ANY)
  # Pages link to one another's headings, which cmark-gfm gives no names.
  string(REGEX MATCHALL "<h2>[^<]*</h2>" headings "${html}")
  foreach(heading IN LISTS headings)
    string(REGEX REPLACE "<h2>(.*)</h2>" "\\1" words "${heading}")
    string(TOLOWER "${words}" anchor)
    string(REGEX REPLACE "[^a-z0-9 -]" "" anchor "${anchor}")
    string(REPLACE " " "-" anchor "${anchor}")
    string(REPLACE "${heading}" "<h2 id=\"${anchor}\">${words}</h2>" html "${html}")
  endforeach()
  string(FIND "${html}" ")runbook\"" clash)
  string(LENGTH "${html}" size)
  if(NOT clash EQUAL -1 OR size GREATER 60000)
    message(FATAL_ERROR "${page} cannot be embedded")
  endif()
  string(APPEND sources "    {\"${name}\", R\"runbook(${html})runbook\"sv},\n")
endforeach()
string(APPEND text "constexpr RunbookSource kSources[] = {\n${sources}")
string(APPEND text "    {\"\", \"\"},  // an array must not be empty\n};\n\nconstexpr RunbookSystem kSystems[] = {\n")
file(GLOB systems RELATIVE ${SYSTEMS} ${SYSTEMS}/*/system.toml)
foreach(system IN LISTS systems)
  file(STRINGS ${SYSTEMS}/${system} title REGEX "^title = ")
  string(REPLACE "title = " "" title "${title}")
  get_filename_component(name ${system} DIRECTORY)
  string(APPEND text "    {\"${name}\", ${title}},\n")
endforeach()
string(APPEND text "};\n\n}  // namespace\n\nstd::span<const RunbookSystem> runbook_systems() {\n  return kSystems;\n}\n\n")
string(APPEND text "std::span<const RunbookSource> runbook_sources() {\n  return std::span(kSources).first(std::size(kSources) - 1);\n}\n\n")
string(APPEND text "}  // namespace qw::exporting\n")
file(WRITE ${OUT} "${text}")
