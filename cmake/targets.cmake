# One folder is one library. It links only what the layer table of daemon/README.md allows; tests/lint/includes holds
# the #include lines to the same table.

# Headers of others, parsed once for the libraries after it in CMakeLists.txt, or for all test programs, whose flags differ.
option(QW_PRECOMPILED_HEADERS "Parse the headers that most files include once" ON)

option(QW_UNITY "Compile several files as one, and precompile the project's own headers: faster from scratch, slower after a change" ON)
if(DEFINED QW_TOGETHER) # the option's name in 0.2.0
  set(QW_UNITY ${QW_TOGETHER})
endif()
if(QW_UNITY)
  find_program(PYTHON3 python3 HINTS /usr/bin REQUIRED)
endif()

# qw_precompile(NAME [LINK targets...] [OURS headers...]): cmake/NAME.hpp, owned by a target of that name. The libraries after it are
# compiled with it and with the options of those targets. OURS go into it with QW_UNITY, and into each later one.
function(qw_precompile name)
  cmake_parse_arguments(ARG "" "" "LINK;OURS" ${ARGN})
  set(ours ${QW_OUR_HEADERS} ${ARG_OURS})
  set(QW_OUR_HEADERS ${ours} PARENT_SCOPE)
  set(QW_OPTIONS ${ARG_LINK} PARENT_SCOPE)
  if(QW_PRECOMPILED_HEADERS)
    add_library(qw_${name} OBJECT ${PROJECT_SOURCE_DIR}/cmake/headers.cpp)
    target_link_libraries(qw_${name} PRIVATE qw_flags spdlog::spdlog Boost::headers ${ARG_LINK})
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      # Without a time stamp in it, another clone can take it from the cache.
      target_compile_options(qw_${name} PRIVATE "SHELL:-Xclang -fno-pch-timestamp")
    endif()
    set(headers cmake/${name}.hpp)
    if(QW_UNITY)
      list(APPEND headers ${ours})
    endif()
    # As text, so that no clone's path stands in it.
    list(TRANSFORM headers REPLACE ".+" "\"\\0\"")
    target_precompile_headers(qw_${name} PRIVATE ${headers})
    set(QW_HEADERS qw_${name} PARENT_SCOPE)
  endif()
endfunction()

# qw_unity(TARGET SOURCES): replaces the list in the variable SOURCES by one generated file for each group of cmake/unity_groups.py.
# CMake's own unity files name their sources by absolute path, so ccache would never find them again in another clone.
function(qw_unity target list)
  if(NOT QW_UNITY)
    return()
  endif()
  set(result ${${list}})
  # Every edit runs CMake again, so the groups of a target are kept until one of its own sources changes.
  set(script ${PROJECT_SOURCE_DIR}/cmake/unity_groups.py)
  set(times)
  foreach(file IN LISTS result script)
    file(TIMESTAMP ${file} time "%s.%f")
    string(APPEND times "${file} ${time} ")
  endforeach()
  string(MD5 key "${times}")
  if(NOT key STREQUAL "${QW_UNITY_KEY_${target}}")
    execute_process(COMMAND ${PYTHON3} ${script} ${result} OUTPUT_VARIABLE groups COMMAND_ERROR_IS_FATAL ANY)
    set(QW_UNITY_GROUPS_${target} "${groups}" CACHE INTERNAL "")
    set(QW_UNITY_KEY_${target} ${key} CACHE INTERNAL "")
  endif()
  set(groups "${QW_UNITY_GROUPS_${target}}")
  # A name that was added may want another group.
  set_property(DIRECTORY ${PROJECT_SOURCE_DIR} APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${result} cmake/unity_groups.py)
  set(used)
  while(groups)
    list(POP_FRONT groups source group)
    get_source_file_property(alone ${source} SKIP_UNITY_BUILD_INCLUSION)
    if(NOT alone)
      list(REMOVE_ITEM result ${source})
      file(RELATIVE_PATH source ${PROJECT_SOURCE_DIR} ${source})
      string(APPEND text_${group} "#include \"${source}\"\n")
      list(APPEND used ${group})
    endif()
  endwhile()
  list(REMOVE_DUPLICATES used)
  foreach(group IN LISTS used)
    set(file ${CMAKE_CURRENT_BINARY_DIR}/unity/${target}_${group}.cpp)
    file(CONFIGURE OUTPUT ${file} CONTENT "${text_${group}}")
    list(APPEND result ${file})
  endforeach()
  set(${list} ${result} PARENT_SCOPE)
endfunction()

# qw_sources(OUT FOLDER): the sources of a folder and its subfolders. All wire/ folders belong to the one at the top, such as
# probes/wire, so that no parser links Asio.
function(qw_sources out folder)
  if(folder MATCHES "^(.*)/wire$")
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${CMAKE_MATCH_1}/*.cpp)
    list(FILTER sources INCLUDE REGEX "/wire/")
  elseif(folder STREQUAL "probes") # its subfolders are libraries of their own
    file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  else()
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
    list(FILTER sources EXCLUDE REGEX "/wire/")
  endif()
  list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/)
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

# qw_library(NAME FOLDER [LINK targets...] [PRIVATE_LINK targets...])
function(qw_library name folder)
  cmake_parse_arguments(ARG "" "" "LINK;PRIVATE_LINK" ${ARGN})
  qw_sources(sources ${folder})
  if(sources)
    qw_unity(${name} sources)
    add_library(${name} STATIC ${sources})
    target_link_libraries(${name} PUBLIC qw_flags ${ARG_LINK} PRIVATE ${ARG_PRIVATE_LINK} ${QW_OPTIONS})
    if(QW_HEADERS)
      target_precompile_headers(${name} REUSE_FROM ${QW_HEADERS})
    endif()
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE qw_flags ${ARG_LINK} ${ARG_PRIVATE_LINK})
  endif()
endfunction()

# What waits for the network runs seldom and finds the processor's caches cold: there small code is as fast, and takes less memory.
add_library(qw_small INTERFACE)
target_compile_options(qw_small INTERFACE $<$<CONFIG:RelWithDebInfo>:-Os>)
