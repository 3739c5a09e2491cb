# A test is named after its directory, and its label is the directory below tests/, which determines its tier (README.md).
add_library(qw_source_dir STATIC support/cpp/source_dir.cpp)
target_link_libraries(qw_source_dir PRIVATE qw_flags)
target_compile_definitions(qw_source_dir PRIVATE QW_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
link_libraries(qw_source_dir)

add_library(qw_traces STATIC support/cpp/trace.cpp)
target_link_libraries(qw_traces PUBLIC qw_loop)
qw_test_library(qw_on_call support/cpp/on_call.cpp LINK qw_loop)
qw_test_library(qw_lab support/lab/lab.cpp LINK qw_pure Boost::json)
qw_test_library(qw_loopback unit/core/net/dns_server.cpp unit/core/net/loopback.cpp LINK qw_loop)
qw_test_library(qw_exposition unit/web/metrics/exposition.cpp LINK qw_loop)
qw_test_library(qw_app_support unit/app/support.cpp LINK qw_loop)
qw_test_library(qw_scripted_http unit/systems/scripted_http.cpp LINK qw_loop)
qw_test_library(qw_kafka_recorded unit/systems/kafka/wire/kafka_recorded.cpp LINK qw_pure)
# An archive would drop this file, because nothing refers to it.
qw_test_library(qw_probe_threads OBJECT unit/systems/probe_threads.cpp LINK qw_loop)
add_subdirectory(support/promql)

# The lab's bad network; `lab up nodes` finds it in QW_BUILD_DIR.
file(GLOB sources CONFIGURE_DEPENDS support/lab/delayline/*.cpp)
list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
qw_unity(qw_delayline sources ${QW_PURE_UNIT_FILES})
add_library(qw_delayline STATIC ${sources})
target_link_libraries(qw_delayline PUBLIC qw_pure)
add_executable(delayline support/lab/delayline/main.cpp)
target_link_libraries(delayline PRIVATE qw_delayline)

# Only the sources of one program can share a unit, so there are few programs. The names of the suites in a program must differ.
foreach(directory core/base core/model core/series core/files delayline wire signals alerting/causes alerting/promql history/journal web/pages)
  qw_tests(unit/${directory} IN unit_core)
endforeach()
set_source_files_properties(${PROJECT_SOURCE_DIR}/tests/unit/wire/inet_diag_test.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
qw_test_program(unit_core LINK qw_exposition qw_delayline qw_promql_scripts qw_kafka_recorded)

qw_tests(unit/app EXCEPT commands systemd IN unit_app)
qw_tests(unit/app/commands EXCEPT discover IN unit_app)
qw_tests(unit/history/replay ALSO unit/history IN unit_app)
qw_tests(unit/web EXCEPT pages IN unit_app)
qw_tests(unit/alerting/rules ALSO unit/alerting/templates IN unit_app)
foreach(directory app/commands/discover app/systemd config history/recording alerting/health peers)
  qw_tests(unit/${directory} IN unit_app)
endforeach()
qw_test_program(unit_app LINK qw_simulator qw_app_support qw_exposition qw_traces qw_on_call)

qw_tests(unit/targets EXCEPT discovery IN unit_loop)
foreach(directory core/net core/async alerting/notify alerting/evaluation targets/discovery probes host network)
  qw_tests(unit/${directory} IN unit_loop)
endforeach()
qw_test_program(unit_loop LINK qw_loopback)

qw_test_directories(directories unit/systems)
foreach(directory IN LISTS directories)
  qw_tests(${directory} IN unit_systems)
endforeach()
qw_test_program(unit_systems LINK qw_scripted_http qw_kafka_recorded qw_probe_threads PkgConfig::PQ)

# These programs contain both ends of their connections, so they can run in virtual time (support/cpp/virtual_time.hpp).
add_library(qw_virtual_time OBJECT support/cpp/virtual_time.cpp)
target_link_libraries(qw_virtual_time PRIVATE qw_flags)
target_link_libraries(qw_virtual_time INTERFACE ${CMAKE_DL_LIBS}) # for the tests that replace a function of libc
foreach(symbol _ZNSt6chrono3_V212steady_clock3nowEv epoll_wait poll nanosleep pthread_cond_clockwait)
  target_link_options(qw_virtual_time INTERFACE -Wl,--wrap=${symbol})
endforeach()
foreach(program unit_loop unit_systems)
  target_link_libraries(${program} PRIVATE qw_virtual_time)
endforeach()

add_executable(simulate simulator/cli/main.cpp)
target_link_libraries(simulate PRIVATE qw_simulator)
function(simulate_seeds label name seeds)
  add_test(NAME ${label}.${name} COMMAND simulate ${seeds})
  set_tests_properties(${label}.${name} PROPERTIES LABELS ${label} TIMEOUT 900)
  qw_test_needs(${label}.${name} simulate)
endfunction()
simulate_seeds(smoke simulator 1-3)
# One half of simulator/seeds.txt for each core.
simulate_seeds(simulator first first-half)
simulate_seeds(simulator second second-half)
qw_script_test(simulator/model replay/model_test.py NEEDS simulate)
qw_script_test(simulator/week replay/week_test.py NEEDS simulate)

add_subdirectory(unit/toy)
add_subdirectory(fuzz)
add_subdirectory(bench)

# Each lab has its own namespaces, so tests with real servers run side by side.
qw_test_library(qw_integration integration/support.cpp LINK qw_lab qw_on_call qw_traces Boost::json)
qw_test_directories(directories integration)
foreach(directory IN LISTS directories)
  qw_tests(${directory} TIMEOUT 600 IN integration_systems NEEDS delayline)
endforeach()
qw_test_program(integration_systems LINK qw_integration qw_probe_threads)

# Limits on CPU and wall time, which depend on the machine.
qw_tests(bench/loop_hold OPTIMISED LINK qw_loop)
target_sources(bench_loop_hold PRIVATE unit/app/support.cpp unit/web/metrics/exposition.cpp)
qw_tests(deep/limits OPTIMISED LINK qw_loop)
target_sources(deep_limits PRIVATE bench/loop_hold/cost.cpp unit/app/support.cpp unit/web/metrics/exposition.cpp
  unit/web/pages/large_view.cpp unit/systems/kafka/scripted_kafka.cpp unit/systems/kafka/scripted_kafka_answers.cpp)

file(GLOB_RECURSE scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} e2e/*_test.py integration/*_test.py)
foreach(script IN LISTS scripts ITEMS smoke_test.py replay/campaign_test.py replay/campaign_plan_test.py
    replay/causes_test.py replay/corpus_test.py replay/every_alert_test.py replay/host_silence_test.py
    replay/dropped_alert_test.py replay/evidence_test.py replay/target_labels_test.py replay/untidy_test.py)
  string(REGEX REPLACE "_test\\.py$" "" name ${script})
  qw_script_test(${name} ${script})
endforeach()
file(GLOB columns CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/replay/conformance replay/conformance/*)
foreach(column IN LISTS columns)
  qw_script_test(replay/conformance/${column} replay/conformance_test.py ${column})
endforeach()
# One cell of each column, for the default tier.
qw_script_test(smoke/recordings replay/conformance_test.py .outage)
qw_script_test(integration/conformance integration/conformance/run etcd.hung mariadb.failover postgres.rolling_restart redis.partition
  consul.disk_frozen_checked)
qw_script_test(integration/harmless integration/conformance/harmless etcd.downstream etcd.new_password)
qw_script_test(integration/prometheus/differential integration/prometheus/differential --queries=2000 --show=3 NEEDS promql_answers)
# The proof that a difference would be found.
qw_script_test(integration/prometheus/other_version integration/prometheus/differential --queries=250 --show=3 --other-version NEEDS promql_answers)
foreach(name lint queries remade selftest)
  qw_script_test(e2e/dashboards/${name} e2e/dashboards/${name})
endforeach()
qw_script_test(e2e/docs/generate e2e/docs/generate --check)
qw_script_test(packaging/manifests packaging/manifests --program=$<TARGET_FILE:quorumwatch>)
qw_script_test(packaging/apiserver packaging/apiserver)
# GitHub's runners have only cgroup v2, in which the lab cannot confine nodes, and CI counts a skipped test as a failure.
if(NOT DEFINED ENV{GITHUB_ACTIONS})
  qw_script_test(packaging/nodes packaging/nodes)
endif()
qw_script_test(packaging/package packaging/package ${PROJECT_BINARY_DIR})
qw_script_test(packaging/booted packaging/booted ${PROJECT_BINARY_DIR})
qw_script_test(packaging/service packaging/service ${PROJECT_BINARY_DIR})
qw_script_test(packaging/dependencies packaging/dependencies ${PROJECT_BINARY_DIR})
qw_script_test(packaging/tarball packaging/tarball ${PROJECT_BINARY_DIR} NEEDS launcher)
qw_script_test(packaging/compose packaging/compose $<TARGET_FILE:quorumwatch>)
qw_script_test(packaging/workflows packaging/workflows)
set_tests_properties(packaging.package PROPERTIES FIXTURES_SETUP package)
set_tests_properties(packaging.booted packaging.service packaging.dependencies packaging.tarball PROPERTIES FIXTURES_REQUIRED package)
include(schedule.cmake)

get_property(programs GLOBAL PROPERTY QW_TEST_PROGRAMS)
list(FILTER programs INCLUDE REGEX "^unit_")
add_custom_target(unit_programs DEPENDS ${programs} unit_toy quorumwatch_toy promql_scripts)
qw_list_tests(${PROJECT_BINARY_DIR}/tests.tsv)
