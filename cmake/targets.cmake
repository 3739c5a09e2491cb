# Declares libraries. There are few, because only the sources of one library can share a unit. tests/lint/includes checks the layers.

# Headers of others, parsed once for the libraries after it in CMakeLists.txt, or for all test programs, whose flags differ.
option(QW_PRECOMPILED_HEADERS "Parse the headers that most files include once" ON)

option(QW_UNITY "Compile several files as one, and precompile the project's own headers: faster from scratch, slower after a change" ON)
if(QW_UNITY)
  find_package(Python3 3.15 REQUIRED COMPONENTS Interpreter)
endif()

# The files in one unit. Each unit compiles the same standard containers again, but must fit into 2 GiB of memory.
# Coroutines and the macros of GoogleTest need more memory than other code.
set(QW_PURE_UNIT_FILES 100)
set(QW_LOOP_UNIT_FILES 60)
set(QW_TEST_UNIT_FILES 40)

option(QW_EDITS_ALONE "In a unity build, compile each source that differs from HEAD by itself, so that the next edit is quick" OFF)
if(QW_EDITS_ALONE)
  execute_process(COMMAND git diff --name-only HEAD -- "*.cpp" WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE QW_EDITED ERROR_QUIET)
  string(REGEX MATCHALL "[^\n]+" QW_EDITED "${QW_EDITED}")
  list(TRANSFORM QW_EDITED PREPEND ${PROJECT_SOURCE_DIR}/)
endif()

# qw_precompile(NAME [LINK targets...] [OURS headers...]): cmake/NAME.hpp, owned by a target of that name. The libraries after it are
# compiled with it and with the options of those targets. OURS go into it with QW_UNITY, and into each later one.
function(qw_precompile name)
  cmake_parse_arguments(ARG "" "" "LINK;OURS" ${ARGN})
  set(ours ${QW_OUR_HEADERS} ${ARG_OURS})
  set(QW_OUR_HEADERS ${ours} PARENT_SCOPE)
  set(QW_OPTIONS ${ARG_LINK} PARENT_SCOPE)
  if(QW_PRECOMPILED_HEADERS)
    add_library(qw_${name} STATIC ${PROJECT_SOURCE_DIR}/cmake/headers.cpp)
    target_link_libraries(qw_${name} PRIVATE qw_flags spdlog::spdlog Boost::headers ${ARG_LINK})
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      # Without a time stamp in it, another clone can take it from the cache.
      target_compile_options(qw_${name} PRIVATE "SHELL:-Xclang -fno-pch-timestamp")
    endif()
    set(headers cmake/${name}.hpp)
    if(QW_UNITY)
      list(APPEND headers ${ours})
    endif()
    if(QW_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      string(REPLACE _headers _templates templates cmake/${name}.hpp)
      list(APPEND headers ${templates})
      # Without optimisation nothing is inlined, so the header's functions need to be compiled only once, into this library.
      # The linker must drop the unused ones, which may refer to libraries that a program does not have.
      target_compile_options(qw_${name} PRIVATE
        "$<$<CONFIG:Debug>:SHELL:-fpch-codegen -Xclang -building-pch-with-obj -ffunction-sections -fdata-sections>")
      target_link_options(qw_${name} INTERFACE -Wl,--gc-sections)
    endif()
    # As text, so that no clone's path stands in it.
    list(TRANSFORM headers REPLACE ".+" "\"\\0\"")
    target_precompile_headers(qw_${name} PRIVATE ${headers})
    set(QW_HEADERS qw_${name} PARENT_SCOPE)
  endif()
endfunction()

function(qw_use_precompiled target headers)
  target_precompile_headers(${target} REUSE_FROM ${headers})
  target_link_libraries(${target} PRIVATE ${headers})
endfunction()

# qw_unity(TARGET SOURCES FILES): replaces the list in the variable SOURCES by one generated file for each group of cmake/unity_groups.py.
# CMake's own unity files name their sources by absolute path, so ccache would never find them again in another clone.
function(qw_unity target list files)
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
  string(MD5 key "${files} ${times}")
  if(NOT key STREQUAL "${QW_UNITY_KEY_${target}}")
    execute_process(COMMAND ${Python3_EXECUTABLE} ${script} ${files} ${result} OUTPUT_VARIABLE groups COMMAND_ERROR_IS_FATAL ANY)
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
    if(NOT alone AND NOT source IN_LIST QW_EDITED)
      list(REMOVE_ITEM result ${source})
      get_source_file_property(definitions ${source} COMPILE_DEFINITIONS)
      file(RELATIVE_PATH source ${PROJECT_SOURCE_DIR} ${source})
      set(text "#include \"${source}\"\n")
      foreach(definition IN LISTS definitions)
        if(definition MATCHES "^([^=]+)=(.*)")
          set(text "#define ${CMAKE_MATCH_1} ${CMAKE_MATCH_2}\n${text}#undef ${CMAKE_MATCH_1}\n")
        endif()
      endforeach()
      string(APPEND text_${group} "${text}")
      list(APPEND used ${group})
    endif()
  endwhile()
  list(REMOVE_DUPLICATES used)
  foreach(group IN LISTS used)
    set(file ${CMAKE_CURRENT_BINARY_DIR}/unity/${target}_${group}.cpp)
    file(CONFIGURE OUTPUT ${file} CONTENT "${text_${group}}")
    list(APPEND result ${file})
    if(NOT QW_DIAGNOSTICS)
      # An edited source is compiled alone, and so keeps its warnings.
      set_source_files_properties(${file} PROPERTIES COMPILE_OPTIONS -w)
    endif()
  endforeach()
  set(${list} ${result} PARENT_SCOPE)
endfunction()

# qw_sources(OUT patterns...): the sources in and below the directories that match the patterns.
function(qw_sources out)
  set(sources)
  foreach(pattern IN LISTS ARGN)
    file(GLOB matches ${PROJECT_SOURCE_DIR}/${pattern})
    foreach(directory IN LISTS matches)
      if(IS_DIRECTORY ${directory})
        file(GLOB_RECURSE found CONFIGURE_DEPENDS ${directory}/*.cpp)
        list(APPEND sources ${found})
      endif()
    endforeach()
  endforeach()
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

# qw_library(NAME directories... UNIT_FILES count [EXCEPT directories...] [LINK targets...] [PRIVATE_LINK targets...]): a source belongs
# to the first library that names one of its directories.
function(qw_library name)
  cmake_parse_arguments(ARG "" UNIT_FILES "EXCEPT;LINK;PRIVATE_LINK" ${ARGN})
  qw_sources(sources ${ARG_UNPARSED_ARGUMENTS})
  qw_sources(excepted ${ARG_EXCEPT})
  get_property(taken GLOBAL PROPERTY QW_LIBRARY_SOURCES)
  list(REMOVE_ITEM sources ${excepted} ${taken})
  set_property(GLOBAL APPEND PROPERTY QW_LIBRARY_SOURCES ${sources})
  qw_unity(${name} sources ${ARG_UNIT_FILES})
  add_library(${name} STATIC ${sources})
  target_link_libraries(${name} PUBLIC qw_flags ${ARG_LINK} PRIVATE ${ARG_PRIVATE_LINK} ${QW_OPTIONS})
  if(QW_HEADERS)
    qw_use_precompiled(${name} ${QW_HEADERS})
  endif()
endfunction()

# What waits for the network runs seldom and finds the processor's caches cold: there small code is as fast, and takes less memory.
add_library(qw_small INTERFACE)
target_compile_options(qw_small INTERFACE $<$<CONFIG:RelWithDebInfo>:-Os>)
