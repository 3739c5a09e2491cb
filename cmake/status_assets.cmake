# Embeds the style sheet and the script of the status page. CMakeLists.txt includes this file, and the build runs it as a script.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  set(assets ${PROJECT_SOURCE_DIR}/daemon/web/pages/assets)
  set(generated ${PROJECT_BINARY_DIR}/status_assets.cpp)
  add_custom_command(OUTPUT ${generated}
    COMMAND ${CMAKE_COMMAND} -DDIRECTORY=${assets} -DOUT=${generated} -P ${CMAKE_CURRENT_LIST_FILE}
    DEPENDS ${assets}/status.css ${assets}/status.js ${CMAKE_CURRENT_LIST_FILE} VERBATIM)
  target_sources(qw_loop PRIVATE ${generated})
  return()
endif()

file(READ ${DIRECTORY}/status.css style)
file(READ ${DIRECTORY}/status.js script)
file(WRITE ${OUT} "// Generated from daemon/web/pages/assets by cmake/status_assets.cmake.
#include \"daemon/web/pages/page.hpp\"

std::string_view qw::status::style_sheet() { return R\"asset(${style})asset\"; }
std::string_view qw::status::script() { return R\"asset(${script})asset\"; }
")
