cmake_minimum_required(VERSION 4.4)
project(quorumwatch VERSION 0.8.0 LANGUAGES CXX)
option(BUILD_TESTING "Build the tests and benchmarks, which need GoogleTest and Google Benchmark" OFF)
include(cmake/compiler.cmake)
include(cmake/flags.cmake)
include(cmake/targets.cmake)
include(cmake/runbooks.cmake)

find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json url)
if(Boost_VERSION VERSION_LESS 1.84 AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # clang reports std::aligned_storage in the Beast headers of these versions, which would fail the presets.
  target_compile_options(qw_flags INTERFACE -Wno-deprecated-declarations)
endif()
find_package(prometheus-cpp CONFIG REQUIRED)
find_package(yaml-cpp REQUIRED)
if(NOT TARGET yaml-cpp::yaml-cpp) # before 0.8
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()
find_package(spdlog REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(CARES REQUIRED IMPORTED_TARGET libcares)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(HIREDIS REQUIRED IMPORTED_TARGET hiredis)
pkg_check_modules(PQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(RDKAFKA REQUIRED IMPORTED_TARGET rdkafka)
pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
pkg_check_modules(CODECS REQUIRED IMPORTED_TARGET liblz4 libzstd)
# Some distributions ship only snappy's pkg-config file, and conda-forge only its CMake package.
pkg_check_modules(SNAPPY QUIET IMPORTED_TARGET snappy)
if(SNAPPY_FOUND)
  target_link_libraries(PkgConfig::CODECS INTERFACE PkgConfig::SNAPPY)
else()
  find_package(Snappy CONFIG REQUIRED)
  target_link_libraries(PkgConfig::CODECS INTERFACE Snappy::snappy)
endif()
pkg_search_module(BSON REQUIRED IMPORTED_TARGET libbson-1.0 bson2)

# Asio and Beast are compiled once, here.
add_library(qw_asio STATIC cmake/asio.cpp)
target_link_libraries(qw_asio PUBLIC qw_flags Boost::headers OpenSSL::SSL OpenSSL::Crypto Threads::Threads PRIVATE qw_small)

# <linux/tcp.h> knows more of a connection than <netinet/tcp.h>, which Asio includes, and does not go with it.
set_source_files_properties(probes/common/connections/socket_bytes.cpp probes/host/wire/inet_diag.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
# Tests put their own list of systems in its place.
set_source_files_properties(probes/registry.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# pure: no Asio, no clock reads; time is a parameter
qw_precompile(system_headers OURS daemon/core/base/text.hpp daemon/core/model/round.hpp daemon/alerting/promql/evaluator.hpp config/fields.hpp)
execute_process(COMMAND git rev-parse --short=12 HEAD WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
  OUTPUT_VARIABLE revision OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET RESULT_VARIABLE no_revision)
if(no_revision)
  set(revision unknown)
endif()
set_source_files_properties(daemon/core/base/version.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "QW_VERSION=\"${PROJECT_VERSION}\";QW_REVISION=\"${revision}\"")
qw_library(qw_pure
  config daemon/core/base daemon/core/files daemon/core/model daemon/core/series
  daemon/alerting/causes daemon/alerting/health daemon/alerting/promql daemon/alerting/rules daemon/alerting/templates
  daemon/app/commands/discover daemon/peers/placement probes/signals probes/wire probes/*/wire probes/*/*/wire
  UNIT_FILES ${QW_PURE_UNIT_FILES}
  LINK spdlog::spdlog
  PRIVATE_LINK Boost::json Boost::url yaml-cpp::yaml-cpp ZLIB::ZLIB
    PkgConfig::BSON PkgConfig::CODECS PkgConfig::EXPAT PkgConfig::HIREDIS PkgConfig::RE2 PkgConfig::UTF8PROC)
include(cmake/system_profiles.cmake)

# on the loop
qw_precompile(loop_headers LINK qw_small
  OURS daemon/core/async/worker.hpp config/tls.hpp daemon/core/net/http_client.hpp daemon/core/net/http_server.hpp daemon/alerting/rules/rule_engine.hpp daemon/history/journal/event.hpp config/config.hpp)
qw_library(qw_loop daemon/* probes
  UNIT_FILES ${QW_LOOP_UNIT_FILES}
  LINK qw_pure qw_asio prometheus-cpp::core
  PRIVATE_LINK Boost::json Boost::url crypt PkgConfig::CARES PkgConfig::MARIADB PkgConfig::PQ PkgConfig::RDKAFKA)
include(cmake/builtin_rules.cmake)
include(cmake/status_assets.cmake)
include(cmake/system_pages.cmake)
include(cmake/used_metrics.cmake)
qw_runbooks(qw_loop)

add_executable(quorumwatch daemon/main.cpp)
target_link_libraries(quorumwatch PRIVATE qw_loop)
target_link_options(quorumwatch PRIVATE -Wl,--gc-sections)
set_target_properties(quorumwatch PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
include(cmake/install.cmake)
include(cmake/package.cmake)

if(NOT BUILD_TESTING)
  return()
endif()
enable_testing()
include(GoogleTest)
include(cmake/tests.cmake)
find_package(GTest REQUIRED)
find_package(benchmark REQUIRED)
# Optimised like the daemon, unlike the tests below.
qw_library(qw_simulator tests/simulator EXCEPT tests/simulator/cli UNIT_FILES ${QW_LOOP_UNIT_FILES}
  LINK qw_loop PRIVATE_LINK qw_source_dir yaml-cpp::yaml-cpp Boost::json)
qw_precompile(test_headers LINK qw_test_flags GTest::gmock GTest::gtest)
if(TARGET qw_test_headers)
  # As in a program, not in a library.
  target_compile_options(qw_test_headers PRIVATE -fPIE)
endif()
set(CMAKE_LINKER_TYPE ${QW_QUICK_LINKER})
add_subdirectory(tests)
