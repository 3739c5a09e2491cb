cmake_minimum_required(VERSION 3.25)
project(quorumwatch VERSION 0.1.0 LANGUAGES CXX)
include(cmake/flags.cmake)
include(cmake/targets.cmake)
include(cmake/runbooks.cmake)
include(GoogleTest)
enable_testing()

find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Boost 1.81 REQUIRED COMPONENTS json url)
find_package(prometheus-cpp CONFIG REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(spdlog REQUIRED)
find_package(GTest REQUIRED)
find_package(benchmark REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(CARES REQUIRED IMPORTED_TARGET libcares)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(HIREDIS REQUIRED IMPORTED_TARGET hiredis)
pkg_check_modules(PQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(RDKAFKA REQUIRED IMPORTED_TARGET rdkafka)
pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
pkg_check_modules(CODECS REQUIRED IMPORTED_TARGET liblz4 libzstd snappy)

# Asio and Beast are compiled once, here.
add_library(qw_asio STATIC cmake/asio.cpp)
target_link_libraries(qw_asio PUBLIC qw_flags Boost::headers OpenSSL::SSL OpenSSL::Crypto Threads::Threads PRIVATE qw_small)

# <linux/tcp.h> knows more of a connection than <netinet/tcp.h>, which Asio includes, and does not go with it.
set_source_files_properties(probes/common/socket_bytes.cpp probes/host/wire/inet_diag.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
# Tests put their own list of systems in its place.
set_source_files_properties(probes/registry.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# pure: no Asio, no clock reads; time is a parameter
qw_precompile(system_headers OURS daemon/base/text.hpp daemon/model/round.hpp daemon/promql/evaluator.hpp config/fields.hpp)
qw_library(qw_base daemon/base LINK spdlog::spdlog PRIVATE_LINK PkgConfig::RE2 ZLIB::ZLIB)
execute_process(COMMAND git rev-parse --short=12 HEAD WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
  OUTPUT_VARIABLE revision OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET RESULT_VARIABLE no_revision)
if(no_revision)
  set(revision unknown)
endif()
set_source_files_properties(daemon/base/version.cpp PROPERTIES
  COMPILE_DEFINITIONS "QW_VERSION=\"${PROJECT_VERSION}\";QW_REVISION=\"${revision}\"")
qw_library(qw_model daemon/model LINK qw_base)
qw_library(qw_storage daemon/storage LINK qw_base)
qw_library(qw_store daemon/store LINK qw_model PRIVATE_LINK PkgConfig::RE2)
qw_library(qw_promql daemon/promql LINK qw_store)
qw_library(qw_signals probes/signals LINK qw_model)
qw_library(qw_wire probes/wire LINK qw_base PRIVATE_LINK PkgConfig::HIREDIS PkgConfig::EXPAT PkgConfig::CODECS Boost::json)
qw_library(qw_config config LINK qw_base PRIVATE_LINK yaml-cpp)
qw_library(qw_rules daemon/rules LINK qw_promql qw_config)
qw_library(qw_discover daemon/discover LINK qw_base PRIVATE_LINK qw_config)
qw_library(qw_placement daemon/placement LINK qw_model PRIVATE_LINK Boost::json)

# on the loop
qw_precompile(loop_headers LINK qw_small
  OURS probes/probe.hpp daemon/net/http_client.hpp daemon/net/http_server.hpp daemon/rules/rule_engine.hpp daemon/journal/event.hpp config/config.hpp)
qw_library(qw_async daemon/async LINK qw_base qw_asio)
qw_library(qw_net daemon/net LINK qw_async PRIVATE_LINK PkgConfig::CARES Boost::url)
qw_library(qw_members daemon/members LINK qw_config qw_model qw_net)
qw_library(qw_common probes/common LINK qw_storage qw_net qw_model qw_wire qw_config)
qw_library(qw_systems probes/systems LINK qw_common qw_net qw_model qw_wire qw_config PRIVATE_LINK PkgConfig::PQ PkgConfig::RDKAFKA PkgConfig::MARIADB)
qw_library(qw_network probes/network LINK qw_net qw_model qw_wire qw_config)
qw_library(qw_host probes/host LINK qw_network qw_net qw_model qw_wire qw_config)
qw_library(qw_probes probes LINK qw_systems qw_network qw_host qw_signals)
qw_library(qw_schedule daemon/schedule LINK qw_probes qw_store)
qw_library(qw_notify daemon/notify LINK qw_net qw_model PRIVATE_LINK Boost::json)
qw_library(qw_journal daemon/journal LINK qw_async qw_rules qw_storage PRIVATE_LINK Boost::json)
qw_library(qw_recording daemon/recording LINK qw_async qw_model qw_storage)
qw_library(qw_replay daemon/replay LINK qw_recording qw_probes qw_journal)
qw_library(qw_status daemon/status LINK qw_rules qw_model qw_placement PRIVATE_LINK qw_journal)
qw_library(qw_export daemon/export LINK qw_placement qw_status qw_journal qw_rules qw_net prometheus-cpp::core PRIVATE_LINK Boost::json crypt)
qw_runbooks(qw_export)
qw_library(qw_systemd daemon/systemd LINK qw_async)
qw_library(qw_evaluation daemon/evaluation LINK qw_export qw_config)
qw_library(qw_app daemon/app LINK qw_replay qw_evaluation qw_systemd qw_schedule qw_notify qw_members)
qw_library(qw_commands daemon/commands LINK qw_app qw_discover)
# For `quorumwatch probes SYSTEM`.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS probes/ACCOUNTS.md)
file(READ probes/ACCOUNTS.md accounts)
file(CONFIGURE OUTPUT accounts.cpp @ONLY CONTENT [[
#include "daemon/commands/accounts.hpp"
std::string_view qw::accounts() {
  return R"accounts(@accounts@)accounts";
}
]])
target_sources(qw_commands PRIVATE ${PROJECT_BINARY_DIR}/accounts.cpp)

add_executable(quorumwatch daemon/main.cpp)
target_link_libraries(quorumwatch PRIVATE qw_commands)
target_link_options(quorumwatch PRIVATE -Wl,--gc-sections)
set_target_properties(quorumwatch PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
include(cmake/package.cmake)

qw_precompile(test_headers LINK qw_test_flags GTest::gmock GTest::gtest)
if(TARGET qw_test_headers)
  # As in a program, not in a library.
  target_compile_options(qw_test_headers PRIVATE -fPIE)
endif()
add_subdirectory(tests)
