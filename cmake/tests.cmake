# Declares test programs and scripts. Their names come from their paths: the tests of tests/unit/systems/etcd are
# unit.systems.etcd.SUITE.CASE, whichever program contains them.

# Test code itself is not what is fast or slow, and optimising it is half of a release build.
add_library(qw_test_flags INTERFACE)
target_compile_options(qw_test_flags INTERFACE -O0 -U_FORTIFY_SOURCE "${QW_UNOPTIMISED_FLAGS}" $<$<CONFIG:RelWithDebInfo>:-g0>)
# GCC reports the `else` inside the macros of GoogleTest.
target_compile_options(qw_test_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-dangling-else>)
# Shortens the randomised tests (tests/support/cpp/sanitized.hpp).
target_compile_definitions(qw_test_flags INTERFACE $<$<CONFIG:Debug>:QW_SLOW_BUILD>)

# qw_test_code(TARGET): compiles it without optimisation and with the tests' precompiled headers.
function(qw_test_code name)
  target_link_libraries(${name} PRIVATE qw_test_flags)
  if(TARGET qw_test_headers)
    target_link_libraries(${name} PRIVATE qw_asio spdlog::spdlog GTest::gmock GTest::gtest)
    qw_use_precompiled(${name} qw_test_headers)
  endif()
endfunction()

# qw_test_library(NAME [OBJECT] sources... LINK targets...): fixtures that several programs share. qw_tests() leaves these sources out.
function(qw_test_library name)
  cmake_parse_arguments(ARG "OBJECT" "" "LINK" ${ARGN})
  set(type STATIC)
  if(ARG_OBJECT)
    set(type OBJECT)
  endif()
  list(TRANSFORM ARG_UNPARSED_ARGUMENTS PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE sources)
  set_property(GLOBAL APPEND PROPERTY QW_FIXTURE_SOURCES ${sources})
  add_library(${name} ${type} ${sources})
  target_link_libraries(${name} PUBLIC ${ARG_LINK} GTest::gmock GTest::gtest)
  # The precompiled headers are built for programs.
  target_compile_options(${name} PRIVATE -fPIE)
  qw_test_code(${name})
endfunction()

# qw_test_directories(OUT PARENT): the subdirectories of tests/PARENT that contain C++ tests.
function(qw_test_directories out parent)
  file(GLOB found CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/tests ${PROJECT_SOURCE_DIR}/tests/${parent}/*/*_test.cpp)
  list(TRANSFORM found REPLACE "/[^/]*$" "")
  list(REMOVE_DUPLICATES found)
  set(${out} ${found} PARENT_SCOPE)
endfunction()

# qw_test_needs(NAME targets...): the test NAME, or the tests NAME.SUITE.CASE, need these targets.
function(qw_test_needs name)
  list(JOIN ARGN " " targets)
  set_property(GLOBAL APPEND_STRING PROPERTY QW_TEST_LIST "${name}\t${targets}\n")
endfunction()

# qw_list_tests(FILE): writes all that qw_test_needs() was given, so that tests/run builds only what it runs.
function(qw_list_tests file)
  get_property(text GLOBAL PROPERTY QW_TEST_LIST)
  file(CONFIGURE OUTPUT ${file} CONTENT "${text}")
endfunction()

# qw_tests(DIRECTORY [IN program] [ALSO directories...] [EXCEPT subdirectories...] [OPTIMISED] [TIMEOUT seconds] [LINK targets...]
# [NEEDS targets...]): the tests below tests/DIRECTORY. They get a program of their own, unless IN names one that several
# directories share; qw_test_program() then creates it. ALSO adds directories under the same name, without their subdirectories.
# OPTIMISED is for what measures: of a template that both use, the linker takes the copy of the test.
function(qw_tests directory)
  cmake_parse_arguments(ARG "OPTIMISED" "IN;TIMEOUT" "ALSO;EXCEPT;LINK;NEEDS" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 300)
  endif()
  string(REPLACE / _ program ${directory})
  if(ARG_IN)
    set(program ${ARG_IN})
  endif()
  string(REPLACE / . name ${directory})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${directory}/*.cpp)
  foreach(other IN LISTS ARG_ALSO)
    file(GLOB more CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${other}/*.cpp)
    list(APPEND sources ${more})
  endforeach()
  foreach(other IN LISTS ARG_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "/${directory}/${other}/")
  endforeach()
  get_property(fixtures GLOBAL PROPERTY QW_FIXTURE_SOURCES)
  list(REMOVE_ITEM sources ${fixtures})
  set_property(GLOBAL PROPERTY QW_SOURCES_${name} ${sources})
  set_property(GLOBAL PROPERTY QW_TIMEOUT_${name} ${ARG_TIMEOUT})
  set_property(GLOBAL APPEND PROPERTY QW_NAMES_${program} ${name})
  qw_test_needs(${name} ${program} ${ARG_NEEDS})
  if(ARG_OPTIMISED)
    qw_test_program(${program} OPTIMISED LINK ${ARG_LINK})
  elseif(NOT ARG_IN)
    qw_test_program(${program} LINK ${ARG_LINK})
  endif()
endfunction()

# qw_suite_filters(OUT NAME): the GoogleTest filters for the suites that the sources of NAME define.
function(qw_suite_filters out name)
  get_property(sources GLOBAL PROPERTY QW_SOURCES_${name})
  set(filters)
  foreach(source IN LISTS sources)
    file(READ ${source} text)
    string(REGEX MATCHALL "\nTEST(_F|_P)?\\([A-Za-z0-9_]+" suites "${text}")
    list(TRANSFORM suites REPLACE ".*\\((.*)" "\\1.*:*/\\1.*")
    list(APPEND filters ${suites})
  endforeach()
  list(REMOVE_DUPLICATES filters)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${sources})
  set(${out} ${filters} PARENT_SCOPE)
endfunction()

# qw_test_program(PROGRAM [OPTIMISED] [LINK targets...]): builds the directories that qw_tests() has put into it.
function(qw_test_program program)
  cmake_parse_arguments(ARG "OPTIMISED" "" "LINK" ${ARGN})
  get_property(names GLOBAL PROPERTY QW_NAMES_${program})
  set(sources)
  foreach(name IN LISTS names)
    get_property(more GLOBAL PROPERTY QW_SOURCES_${name})
    list(APPEND sources ${more})
  endforeach()
  qw_unity(${program} sources ${QW_TEST_UNIT_FILES})
  add_executable(${program} ${sources})
  target_link_libraries(${program} PRIVATE ${ARG_LINK} GTest::gmock GTest::gtest GTest::gtest_main)
  if(NOT ARG_OPTIMISED)
    qw_test_code(${program})
  endif()
  set_property(GLOBAL APPEND PROPERTY QW_TEST_PROGRAMS ${program})

  set(taken)
  while(names)
    list(POP_BACK names name)
    if(names)
      qw_suite_filters(filter ${name})
      list(APPEND taken ${filter})
    else()
      # The first directory gets all remaining suites, so that no test can be lost.
      set(filter "*-${taken}")
    endif()
    list(JOIN filter ":" filter)
    string(REGEX MATCH "^[^.]+" label ${name})
    get_property(timeout GLOBAL PROPERTY QW_TIMEOUT_${name})
    gtest_discover_tests(${program} TEST_PREFIX "${name}." TEST_FILTER "${filter}" TEST_LIST ${name}_TESTS
      PROPERTIES LABELS ${label} TIMEOUT ${timeout} DISCOVERY_TIMEOUT 60)
    # For tests/schedule.cmake, which cannot list the discovered tests itself.
    set_property(GLOBAL APPEND PROPERTY QW_TEST_NAMES ${name})
  endwhile()
endfunction()

# qw_script_test(PATH SCRIPT arguments... [NEEDS targets...]): one test, named after PATH. The script finds the build in
# QW_BUILD_DIR, and skips with exit code 77.
function(qw_script_test path script)
  cmake_parse_arguments(ARG "" "" "NEEDS" ${ARGN})
  string(REPLACE / . name ${path})
  string(REGEX MATCH "^[^/]+" label ${path})
  add_test(NAME ${name} COMMAND ${PROJECT_SOURCE_DIR}/tests/${script} ${ARG_UNPARSED_ARGUMENTS} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "QW_BUILD_DIR=${PROJECT_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1")
  qw_test_needs(${name} quorumwatch delayline ${ARG_NEEDS})
endfunction()
